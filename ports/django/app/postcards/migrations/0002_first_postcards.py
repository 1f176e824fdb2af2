"""Adds what a visitor finds: some postcards, and a user for the admin site."""

from django.apps.registry import Apps
from django.contrib.auth.hashers import make_password
from django.db import migrations

from ..painting import paint

MESSAGES = [
    "Reset brings these six back",
    "Close the browser. Your cards stay.",
    "Kill postgres, then press Reload",
    "Press Edit code to change this page",
    "No server was asked for this page",
    "Greetings from WebAssembly",
]


def add_data(apps: Apps, schema_editor: object) -> None:
    """The pictures are painted here, so the first page has them."""
    for message in MESSAGES:
        apps.get_model("postcards.Postcard").objects.create(message=message, picture=paint(message))
    apps.get_model("auth.User").objects.create(
        username="admin", password=make_password("admin"), is_staff=True, is_superuser=True
    )


class Migration(migrations.Migration):
    dependencies = [
        ("postcards", "0001_initial"),
        ("auth", "0012_alter_user_first_name_max_length"),
    ]
    operations = [migrations.RunPython(add_data)]
