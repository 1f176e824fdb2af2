from prices import price


def test_a_cached_price_hides_a_change(database, cache):
    assert price(database, cache, "Éclair") == 350
    database.cursor().execute("UPDATE prices SET cents = 400")
    assert price(database, cache, "Éclair") == 350
    cache.flushall()
    assert price(database, cache, "Éclair") == 400


def test_a_product_is_found_whatever_its_case(database, cache):
    assert price(database, cache, "éCLAIR") == 350
