from django.contrib.postgres.operations import TrigramExtension
from django.db import migrations, models


class Migration(migrations.Migration):
    operations = [
        TrigramExtension(),
        migrations.CreateModel(
            "Product", [("id", models.BigAutoField(primary_key=True)), ("name", models.TextField())]
        ),
    ]
