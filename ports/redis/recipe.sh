copy redis
# NODEPS saves the time of listing each file's headers.
backtab make -C redis/src redis-server redis-cli NODEPS=redis-server MALLOC=libc "OPTIMIZATION=$CFLAGS" DEBUG=
cp redis/redis.conf .
finish redis/src/redis-{server,cli} redis.conf
