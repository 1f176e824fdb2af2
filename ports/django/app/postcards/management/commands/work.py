"""`manage.py work`: the background worker."""

from django.core.management.base import BaseCommand
from django.db import OperationalError, connection
from rq import Worker

from ...jobs import paint_card, queue
from ...models import Postcard


class Command(BaseCommand):
    """Runs each job of the queue in a fork of this process."""

    help = "Paints the postcards of the queue."
    # They take a while, and concern only the web site.
    requires_system_checks: list[str] = []

    def handle(self, *args: str, **options: object) -> None:
        jobs = queue()
        try:
            # A job is lost if it fails, or if its worker is killed.
            for card in Postcard.objects.filter(picture=None).reverse():
                jobs.enqueue(paint_card, card.id)
        except OperationalError as error:
            self.stderr.write(f"Unpainted postcards wait for the next start: {error}")
        # Forks must not share the connection.
        connection.close()
        Worker([jobs], connection=jobs.connection).work()
