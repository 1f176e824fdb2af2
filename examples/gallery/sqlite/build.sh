# The Gallery page's terminal edits lines itself.
configure sqlite3 --disable-readline
backtab make -C sqlite3 sqlite3
finish sqlite3/sqlite3
