"""The settings of gunicorn, which finds this file in its working directory."""

import gc

# The imports leave little garbage, and looking for it slows the start.
gc.set_threshold(100_000)

wsgi_app = "postcards.wsgi"
# nginx uses both addresses of the node, and this socket accepts IPv4 too.
bind = "[::]:8000"
# A node has one core, so a second worker would only make the start longer.
workers = 1
# A slow device needs more than the default to import Django.
timeout = 120
