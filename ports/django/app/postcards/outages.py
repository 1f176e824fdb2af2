"""The error page for a server that is down."""

from collections.abc import Callable

from django.db import InterfaceError, OperationalError
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string


class Outage(Exception):
    """A server cannot be reached. The arguments are its name and the cause."""


class OutageMiddleware:
    """Answers with status 503 and a page that tries again."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        return self.get_response(request)

    def process_exception(self, request: HttpRequest, error: Exception) -> HttpResponse | None:
        """Leaves all other errors to Django's own page."""
        if isinstance(error, (InterfaceError, OperationalError)):
            error = Outage("PostgreSQL", error)
        if not isinstance(error, Outage):
            return None
        server, cause = error.args
        context = {"server": server, "cause": cause, "retries": request.method == "GET"}
        return HttpResponse(render_to_string("outage.html", context), status=503)
