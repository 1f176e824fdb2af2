#!/bin/sh
# Starts the server, with the given options. At the first start it creates the data directory, PGDATA:
# an empty one with the locale LOCALE and the time zone TZ, or a replica if PRIMARY names a server.
set -e
export PATH=/usr/bin:/bin PGDATA="${PGDATA:-/data}"

create() {
  TZ="${TZ:-UTC}" initdb --pgdata="$1" --username=postgres --auth=trust --encoding=UTF8 \
    --locale="${LOCALE:-C}" --no-sync --no-instructions
  printf 'host %s all all trust\n' all replication >>"$1/pg_hba.conf"
  while IFS= read -r line; do printf '%s\n' "$line"; done </usr/settings.conf >>"$1/postgresql.conf"
  # Processes take turns, so workers for I/O would only add switches.
  read -r major <"$1/PG_VERSION"
  [ "$major" -lt 18 ] || echo 'io_method = sync' >>"$1/postgresql.conf"
}

# This makes the directory of a package. It finds /usr unpacked, and needs no other commands.
if [ "$1" = --create ]; then
  create "$PGDATA"
  exit
fi

tar -xf /usr/data.tar -C /usr

if [ ! -d "$PGDATA" ]; then
  # The tab may be closed at any time, so the directory gets its name only when it is complete.
  new=$PGDATA.new
  rm -rf "$new"
  if [ -n "$PRIMARY" ]; then
    pg_basebackup --host="$PRIMARY" --username=postgres --pgdata="$new" --write-recovery-conf \
      --checkpoint=fast --no-sync
  else
    create "$new"
  fi
  sync
  mv "$new" "$PGDATA"
  sync
fi
exec postgres "$@"
