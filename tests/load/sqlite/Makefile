# The command of an earlier release for SQLite's shell, which is now built by ports/sqlite.
all:
	./backtab port build --out build/sqlite sqlite
