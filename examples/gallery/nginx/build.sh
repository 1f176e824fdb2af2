copy nginx
# Its configure runs what it compiles. FIOASYNC is for worker processes, which are not there.
if [ ! -e nginx/objs/Makefile ]; then
  (cd nginx && ./configure --crossbuild=other --with-cc=run-what-is-linked.sh \
    --with-cc-opt="$CFLAGS" --prefix=/nginx \
    --without-http_rewrite_module --without-http_gzip_module)
fi
make -C nginx -f objs/Makefile -j 2 CC="$CC -DFIOASYNC=0x5452" objs/nginx
mv nginx/objs/nginx nginx.wasm
finish nginx.wasm
