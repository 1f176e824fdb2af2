# What the full program has beyond the plain one.
include $(ports)/php-8.4/program.mk

# ICU's converters call the methods of UConverter's subclasses.
callers += libcurl libxslt libexslt ucnv
EXTRA_LIBS := $(subst -licudata,-licustubdata,$(EXTRA_LIBS)) -lstdc++

php.wasm: icu_data.o
