"""The one table of the application."""

from django.db import models


class Postcard(models.Model):
    """A message, and the picture that the worker paints for it."""

    message = models.CharField(max_length=80)
    sent = models.DateTimeField(auto_now_add=True)
    likes = models.PositiveIntegerField(default=0)
    picture = models.BinaryField(null=True)

    class Meta:
        ordering = ["-id"]

    def __str__(self) -> str:
        return self.message
