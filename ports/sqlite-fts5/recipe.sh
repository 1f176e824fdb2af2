. "$ports/sqlite/recipe.sh"
about='SQLite with the full-text search FTS5'
prebuilt=
options+=(SQLITE_ENABLE_FTS5)
unset -f programs
