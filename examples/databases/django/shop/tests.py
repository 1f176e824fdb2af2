from concurrent.futures import ThreadPoolExecutor

from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase

from .models import Product


def names(products):
    return [product.name for product in products]


class SearchTests(TestCase):
    @classmethod
    def setUpTestData(cls):
        Product.objects.bulk_create(Product(name=name) for name in ["Zucchini", "éclair", "apple"])

    def test_names_are_sorted_as_in_a_dictionary(self):
        self.assertEqual(names(Product.objects.order_by("name")), ["apple", "éclair", "Zucchini"])

    def test_a_misspelled_name_is_found(self):
        self.assertEqual(names(Product.objects.filter(name__trigram_similar="zuchini")), ["Zucchini"])


class LockTests(TransactionTestCase):
    def test_another_connection_skips_a_locked_row(self):
        def unlocked():
            try:
                with transaction.atomic():
                    return names(Product.objects.select_for_update(skip_locked=True))
            finally:
                connection.close()

        Product.objects.bulk_create([Product(name="taken"), Product(name="free")])
        with transaction.atomic(), ThreadPoolExecutor() as thread:
            Product.objects.select_for_update().get(name="taken")
            self.assertEqual(thread.submit(unlocked).result(), ["free"])
