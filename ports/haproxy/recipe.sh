copy haproxy
backtab make -C haproxy haproxy TARGET=linux-musl "CPU_CFLAGS=$CFLAGS" DEBUG_CFLAGS=
finish haproxy/haproxy
