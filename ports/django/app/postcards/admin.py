"""Postcards in Django's admin site."""

from django.contrib import admin

from .models import Postcard


@admin.register(Postcard)
class PostcardAdmin(admin.ModelAdmin):
    """Lists, searches, changes and deletes postcards."""

    list_display = ["message", "sent", "likes"]
    search_fields = ["message"]

    def has_add_permission(self, request: object) -> bool:
        """Only the first page also asks the worker for a picture."""
        return False
