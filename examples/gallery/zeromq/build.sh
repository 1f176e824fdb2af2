port zeromq
for name in server client; do
  compile "$gallery/zeromq/$name.cc" -lzmq -lsodium -o "zeromq-$name.wasm"
done
finish zeromq-{server,client}.wasm
