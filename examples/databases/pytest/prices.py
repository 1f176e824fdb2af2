def price(database, cache, product):
    """The price in cents, from the cache if it is there."""
    key = f"price:{product.lower()}"
    if (cached := cache.get(key)) is not None:
        return int(cached)
    with database.cursor() as cursor:
        cursor.execute("SELECT cents FROM prices WHERE product = %s", [product])
        (cents,) = cursor.fetchone()
    cache.set(key, cents, ex=60)
    return cents
