copy dnsmasq
backtab make -C dnsmasq "CFLAGS=$CFLAGS"
finish dnsmasq/src/dnsmasq
