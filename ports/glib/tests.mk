# Links GLib's test programs with the port. $(glib) is its source tree.

programs := \
  $(addprefix glib-,array-test asyncqueue atomic bitlock bytes checksum cond dataset fileutils \
    hash io-channel keyfile mainloop mappedfile mutex once option-context private rec-mutex \
    regex rwlock sort strfuncs test-printf thread thread-pool timeout timer tree unix uri) \
  $(addprefix gobject-,binding closure object properties signals threadtests value) \
  $(addprefix gio-,cancellable converter-stream socket socket-listener socket-service task \
    testfilemonitor unix-fd unix-streams)

CPPFLAGS := -w -I. -I$(glib) -I$(glib)/glib -I$(glib)/gio -I$(shell pkg-config --variable=includedir gio-2.0)/glib-2.0/gio \
  $(shell pkg-config --cflags gio-unix-2.0)
LDLIBS := $(shell pkg-config --libs gio-unix-2.0)
link = $(LINK.c) -DG_LOG_DOMAIN='"$1"' $(filter %.c,$^) $(LDLIBS) -o $@

all: gio-echo-server $(programs:%=tests/%.wasm)

gio-echo-server: $(glib)/gio/tests/echo-server.c ; $(call link,echo)
tests/glib-%.wasm: $(glib)/glib/tests/%.c config.h ; $(call link,GLib)
tests/gobject-%.wasm: $(glib)/gobject/tests/%.c config.h ; $(call link,GLib-GObject)
tests/gio-%.wasm: $(glib)/gio/tests/%.c config.h ; $(call link,GLib-GIO)
tests/gobject-signals.wasm: marshalers.c marshalers.h

# The tests include the library's private configuration, which is not installed.
config.h:
	printf '#define %s\n' _GNU_SOURCE HAVE_SYMLINK HAVE_SYS_PRCTL_H HAVE_SYS_RESOURCE_H >$@

generate = $(shell pkg-config --variable=glib_genmarshal glib-2.0) --quiet --prefix=test --valist-marshallers
marshalers.h: $(glib)/gobject/tests/marshalers.list ; $(generate) --header --output=$@ $<
marshalers.c: $(glib)/gobject/tests/marshalers.list ; $(generate) --body --output=$@ $<
