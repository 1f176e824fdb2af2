# For the function `programs`: compiles the wrapper, and leaves the options that link it in $iconv_wrapper.
compile -fno-exceptions -c "$ports/iconv/iconv.cc" -o backtab-iconv.o
# shellcheck disable=SC2034
iconv_wrapper=("$PWD/backtab-iconv.o" '-Wl,--wrap=iconv'{,_open,_close})
