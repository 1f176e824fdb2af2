port pcre2 zlib
configure nginx --prefix=/nginx
backtab make -C nginx
finish nginx/objs/nginx
