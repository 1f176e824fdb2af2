# Builds the programs of the gallery into build/gallery. `make gallery` calls this from the root of the
# checkout, with the programs' names or none for all.

.DELETE_ON_ERROR:

programs := $(patsubst examples/gallery/%/build.sh,%,$(wildcard examples/gallery/*/build.sh))

.PHONY: all $(programs)
all: $(programs)

# Tests take what is there, and have what is missing built with QUICK=1: without optimization, in half the
# time. Nobody else gets that.
ifndef QUICK
$(shell rm -rf $(dir $(wildcard build/gallery/*/quick)))
endif

# What was built is listed in a file, which is older than it should be when the SDK has changed.
$(programs): %: build/gallery/%/built
	@echo "$@: $$(tr '\n' ' ' <$<)"

build/gallery/%/built: examples/gallery/%/build.sh examples/gallery/build.sh $(or $(BACKTAB_TOOLCHAIN),.toolchain)/stamps/runtime
	@mkdir -p $(@D)
	@tools/step.sh $(@D)/log "building $*" examples/gallery/build.sh $*

# Its cluster file starts that server.
curl: https
# Its nodes need a shell. The client was part of it in earlier releases.
postgres: shell postgres-client
