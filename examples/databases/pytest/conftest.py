import os
import uuid

import psycopg2
import pytest
import redis


@pytest.fixture
def database():
    """A connection to a copy of the database that schema.sql was loaded into."""
    name = f"test_{uuid.uuid4().hex}"
    # libpq takes the host, the port and the user from the PG* variables.
    admin = psycopg2.connect(dbname="postgres")
    admin.autocommit = True
    admin.cursor().execute(f"CREATE DATABASE {name} TEMPLATE {os.environ['PGDATABASE']}")
    connection = psycopg2.connect(dbname=name)
    connection.autocommit = True
    yield connection
    connection.close()
    admin.cursor().execute(f"DROP DATABASE {name}")
    admin.close()


@pytest.fixture
def cache():
    client = redis.from_url(os.environ["REDIS_URL"])
    client.flushall()
    yield client
    client.close()
