"""The work that a request leaves to the worker, through RQ."""

import time
from typing import TYPE_CHECKING

from django.conf import settings
from django.db import OperationalError, connection

from .models import Postcard
from .outages import Outage

if TYPE_CHECKING:
    from rq import Queue


def queue() -> "Queue":
    """Returns the queue. Most requests need none, so its libraries are imported here."""
    from redis import Redis
    from redis.backoff import ConstantBackoff
    from redis.retry import Retry
    from rq import Queue

    # Redis starts after the site, and restarts after a kill.
    retry = Retry(ConstantBackoff(0.5), 20)
    # By default, a refused connection or an unknown host is not tried again.
    retry.update_supported_errors([OSError])
    return Queue("postcards", connection=Redis(settings.REDIS_HOST, retry=retry))


def send(card: Postcard) -> None:
    """Saves a postcard, and asks the worker for its picture."""
    from redis import ConnectionError

    card.save()
    try:
        queue().enqueue(paint_card, card.id)
    except ConnectionError as error:
        card.delete()
        raise Outage("Redis", error) from error


def paint_card(number: int) -> None:
    """Paints a postcard that has no picture. It waits for a database that is down."""
    from .painting import paint

    while True:
        try:
            for card in Postcard.objects.filter(id=number, picture=None):
                card.picture = paint(card.message)
                card.save(update_fields=["picture"])
            return
        except OperationalError:
            connection.close()
            time.sleep(1)
