"""Change something here, and press Save."""

from django.db.models import F
from django.forms import modelform_factory
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404 as get
from django.shortcuts import redirect, render
from django.views.decorators.http import require_POST

from .jobs import send
from .models import Postcard

Form = modelform_factory(Postcard, fields=["message"])


def index(request: HttpRequest) -> HttpResponse:
    """Shows the postcards, and takes a new one."""
    form = Form(request.POST or None)
    if form.is_valid():
        send(form.instance)
        return redirect("index")
    # Try "-likes" or "message".
    cards = Postcard.objects.order_by("-id")
    context = {
        "heading": "Postcards from a tab",
        "cards": cards.defer("picture")[:24],
        "form": form,
    }
    return render(request, "index.html", context)


def picture(request: HttpRequest, number: int) -> HttpResponse:
    """Sends the PNG, or nothing until it is painted."""
    card = get(Postcard, id=number)
    if card.picture is None:
        return HttpResponse(status=204)
    return HttpResponse(card.picture, "image/png")


@require_POST
def like(request: HttpRequest, number: int) -> HttpResponse:
    """Adds a like, and answers with their number."""
    card = Postcard.objects.filter(id=number)
    card.update(likes=F("likes") + 1)
    return HttpResponse(str(get(card).likes))
