copy lua5.4
backtab make -C lua5.4 posix
finish lua5.4/src/lua
