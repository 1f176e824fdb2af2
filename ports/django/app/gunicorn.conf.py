"""The settings of gunicorn, which finds this file in its working directory."""

import gc

# The imports leave little garbage, and looking for it slows the start.
gc.set_threshold(100_000)

wsgi_app = "postcards.wsgi"
bind = "0.0.0.0:8000"
# A node has one core, so a second worker would only make the start longer.
workers = 1
# A slow device needs more than the default to import Django.
timeout = 120
