port libevent
configure memcached --disable-coverage --disable-docs
backtab make -C memcached memcached
compile "$gallery/memcached/client.cc" -o memcached-client.wasm
finish memcached/memcached memcached-client.wasm
