"""The paths of the site."""

from collections.abc import Callable
from importlib import import_module

from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.urls import path


def view(name: str) -> Callable[..., HttpResponse]:
    """Imports a view late. Django's error page needs these paths, also if views.py is broken."""

    def call(request: HttpRequest, **arguments: object) -> HttpResponse:
        return getattr(import_module("postcards.views"), name)(request, **arguments)

    return call


urlpatterns = [
    path("", view("index"), name="index"),
    path("<int:number>/picture.png", view("picture"), name="picture"),
    path("<int:number>/like", view("like"), name="like"),
    path("admin/", admin.site.urls),
]
