#!/bin/sh
# Starts the server, with the given options. At the first start it creates the data directory, PGDATA:
# an empty one with the locale LOCALE, or a replica if PRIMARY names a server.
set -e
export PATH=/usr/bin:/bin PGDATA="${PGDATA:-/data}"
tar -xf /usr/data.tar -C /usr

if [ ! -d "$PGDATA" ]; then
  # The tab may be closed at any time, so the directory gets its name only when it is complete.
  new=$PGDATA.new
  rm -rf "$new"
  if [ -n "$PRIMARY" ]; then
    pg_basebackup --host="$PRIMARY" --username=postgres --pgdata="$new" --write-recovery-conf \
      --checkpoint=fast --no-sync
  else
    TZ=UTC initdb --pgdata="$new" --username=postgres --auth=trust --encoding=UTF8 \
      --locale="${LOCALE:-C}" --no-sync --no-instructions
    printf 'host %s all all trust\n' all replication >>"$new/pg_hba.conf"
    cat /usr/settings.conf >>"$new/postgresql.conf"
  fi
  sync
  mv "$new" "$PGDATA"
  sync
fi
exec postgres "$@"
