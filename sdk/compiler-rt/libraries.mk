# Builds the libraries that only some options link, such as the sanitizers. Set-up runs it
# like ../setup/runtime.mk, with LLVM's sources in compiler-rt/. The library.mk of each folder adds
# its files to a target: `compiler-rt` is part of every toolchain, and `sanitizer` may come later.

.PHONY: compiler-rt sanitizer
.SUFFIXES:
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules
export LC_ALL := C

clang := "$(WASM_CC)"
ar := "$(WASM_AR)"
out := out/compiler-rt
target := $(shell grep -v '^\#' sdk/setup/target.flags) --sysroot=sysroot -ffile-compilation-dir=.

compiler-rt: $(out)/include

# Not every installation of clang has these headers.
$(out)/include:
	mkdir -p $(out)
	cp -R compiler-rt/include $@

include $(wildcard sdk/compiler-rt/*/library.mk)
