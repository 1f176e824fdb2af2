# Builds what programs are linked with, into out/ for the store. Set-up runs it in the toolchain's
# objects/, where the links `sdk` and `sysroot` stand for those directories. No path is absolute, so
# spaces do no harm and nothing depends on the checkout's place.
#
# Variables: WASM_CC and so on name LLVM's tools, and LINK the directory of sdk/link.

.PHONY: runtime first first-kernel first-libc
.SUFFIXES:
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules
export LC_ALL := C

clang := "$(WASM_CC)"
ar := "$(WASM_AR)"
nm := "$(WASM_NM)"
out := out/runtime
rules := sdk/setup/runtime.mk
musl := sysroot/src/musl
# Headers that complete musl's. Those of arch/ are part of the sysroot.
includes := $(filter-out sdk/libc/arch/%,$(wildcard sdk/libc/*/include))

target := $(shell grep -v '^\#' sdk/setup/target.flags) --sysroot=sysroot -ffile-compilation-dir=.
warnings := -Wall -Wextra -Werror -Wno-unused-command-line-argument
libc_flags := $(target) $(warnings) -std=gnu23 -O2 -ffreestanding -fno-strict-aliasing -nostdlibinc \
  -D_XOPEN_SOURCE=700 -I. $(addprefix -isystem ,$(includes)) \
  $(addprefix -isystem ,sysroot/src/arch $(musl)/arch/generic $(musl)/src/include \
    $(musl)/src/internal $(musl) sysroot/include sysroot/src/dlmalloc)
cpp_flags := $(target) $(warnings) -std=c++23 -stdlib++-isystem sysroot/include/c++/v1
# Such code must need nothing of libc++.a.
libc_cpp_flags := $(cpp_flags) -O2 -fno-exceptions '-D_LIBCPP_VERBOSE_ABORT(...)=__builtin_trap()'
kernel_flags := $(cpp_flags) -Os -DNDEBUG -fno-exceptions -fno-rtti -fno-threadsafe-statics \
  -fno-c++-static-destructors -fvisibility=hidden -mgc -Isdk/kernel -I. \
  '-D_LIBCPP_VERBOSE_ABORT(...)=__builtin_trap()' -D_LIBCPP_REMOVE_TRANSITIVE_INCLUDES

simd_sources := $(sort $(wildcard sdk/libc/string/simd/*.c))
glibc_sources := $(sort $(wildcard sdk/libc/glibc/*.c))
libc_sources := $(sort $(wildcard sdk/libc/*/*.c sdk/libc/*/*.cc sdk/libc/*/*.S) $(simd_sources))
kernel_sources := $(shell find sdk/kernel/ \( -name '*.cc' -o -name '*.S' \) \
  -not -name '*_test.cc' -not -path '*/testing/*' | sort)
headers := $(shell find $(includes) /dev/null -type f | sort)

# Archives know their members by base name, so the folder is part of it: fs/open.cc is fs.open.o.
object = $(word 2,$(subst /, ,$1))/$(subst /,.,$(patsubst sdk/$(word 2,$(subst /, ,$1))/%,%,$(basename $1))).o
libc_objects := $(foreach source,$(libc_sources),$(call object,$(source)))
simd_objects := $(foreach source,$(simd_sources),$(call object,$(source)))
glibc_objects := $(foreach source,$(glibc_sources),$(call object,$(source)))
kernel_objects := $(foreach source,$(kernel_sources),$(call object,$(source)))
$(foreach source,$(libc_sources) $(kernel_sources),$(eval $(call object,$(source)): $(source)))
source = $(firstword $(filter $(libc_sources) $(kernel_sources),$^))

# Each of these files changes when a source of its kind is added or removed.
define remember
ifneq ($$(strip $$(file <$1.list)),$2.)
$$(file >$1.list,$2.)
endif
endef
$(eval $(call remember,libc,$(libc_sources)))
$(eval $(call remember,kernel,$(kernel_sources)))
$(eval $(call remember,headers,$(headers)))
$(shell mkdir -p libc kernel $(out)/gate $(out)/imports/gate $(out)/glibc $(out)/reactor $(out)/shared $(out)/simd)

runtime: headers.copied $(addprefix $(out)/,libc.a simd/libc.a glibc/libc.a libkernel.a libmissing.a libwasi.a \
    gate/libkernel.a imports/gate/libkernel.a shared/libkernel.a libprocesses.a libsimulation.a processes_type.o \
    crt1.o exit.o plain_exit.o terminate.o command_type.o mark.bc glibc_mark.bc glibc_mark.o \
    reactor/crt1.o reactor.o reactor_main.o)

# ---- The first build ----
# compile_together SOURCES OPTIONS: compiles in few processes, in half the time. That yields no lists
# of included files, so each object depends on all headers until it is compiled again by itself.
define compile_together
$(foreach source,$1,$(file >$(basename $(call object,$(source)))$(suffix $(source)),#include "$(source)"))
$(foreach source,$1,$(file >$(basename $(call object,$(source))).d,$(call object,$(source)): $$(all_headers)))
sdk/compile-many.sh $(clang) -I. -ffile-prefix-map=./= $2 -- $(foreach source,$1,$(basename $(call object,$(source)))$(suffix $(source)))
endef
kernel_headers := $(filter-out sdk/kernel/testing/%,$(wildcard sdk/kernel/*.h sdk/kernel/*/*.h sdk/kernel/*/*/*.h))
all_headers := $(kernel_headers) $(wildcard sdk/libc/*/*.h sdk/libc/*/*.inc sdk/libc/string/simd/*.h) $(headers)
precompile := $(clang) $(kernel_flags) -Xclang -fno-pch-timestamp -fpch-instantiate-templates -x c++-header

# The others use the cores that the kernel leaves idle at its start and its end.
first: first-kernel first-libc $(foreach source,$(filter-out %.c,$(libc_sources)),$(call object,$(source))) \
  $(addprefix $(out)/,libsimulation.a processes_type.o crt1.o exit.o plain_exit.o terminate.o)

# Precompiling the kernel's headers saves a third of the time. A source whose own names clash with
# those of any header fails here, and the build then takes twice as long.
first-kernel: kernel.pch
	printf '#include "%s"\n' $(kernel_headers) >common.h
	$(precompile) -include-pch kernel.pch common.h -o common.pch
	$(call compile_together,$(filter-out %/shared/entry.cc,$(filter %.cc,$(kernel_sources))),$(kernel_flags) -include-pch common.pch)

first-libc:
	$(call compile_together,$(filter-out %.S %.cc %/syscall.c,$(libc_sources)),$(libc_flags) -mgc)

# ---- The kernel ----
kernel.pch: sdk/setup/kernel_headers.h $(rules)
	$(precompile) $< -o $@

$(kernel_objects): kernel.pch
	$(clang) $(kernel_flags) $(if $(filter %.cc,$(source)),-include-pch kernel.pch) \
	  -MMD -MP -c $(source) -o $@

define archive
rm -f $@.new
$(ar) rcs $@.new $(filter %.o,$^)
mv $@.new $@
endef

# names_of_calls FILES: prints the names of the calls that the files define.
names_of_calls = $(nm) --defined-only --extern-only --format=just-symbols --quiet $1 | \
  sed -n 's/^__kernel_//p' | sort -u
# failing_calls NAME: makes an archive of calls that return ENOSYS, of the names on standard input.
failing_calls = sed 's/.*/long __kernel_&(long, long, long, long, long, long) { return -ENOSYS; }/' | \
  $(clang) $(target) -std=c23 -O1 -include errno.h -x c -c - -o $1.o && rm -f $@ && $(ar) rcs $@ $1.o

# The linked kernel; what a shared kernel has beside it, or in place of its files; and what runs in
# the instance of a program.
linked_objects := $(filter-out kernel/shared.% kernel/gate.processes.%,$(kernel_objects))
shared_objects := $(filter kernel/shared.%,$(kernel_objects))
gate_objects := $(filter kernel/gate.%,$(kernel_objects))
entry_object := kernel/shared.entry.o

$(out)/libkernel.a: $(linked_objects) kernel.list
	$(archive)

$(out)/shared/libkernel.a: $(shared_objects) kernel.list
	$(archive)

$(out)/gate/libkernel.a: $(gate_objects) stubs.o kernel.list
	$(archive)

# For a command with imports of its own. The rewriter knows stubs by the end of this path.
$(out)/imports/gate/libkernel.a: $(filter kernel/gate.processes.%,$(kernel_objects)) import_stubs.o kernel.list
	$(archive)

# The lists of calls.
calls.checked: $(filter-out $(entry_object),$(kernel_objects)) kernel.list
	$(call names_of_calls,$(linked_objects)) >linked.calls
	$(call names_of_calls,$(filter-out $(entry_object),$(kernel_objects))) >all.calls
	$(call names_of_calls,$(filter-out $(entry_object) $(gate_objects),$(kernel_objects))) | \
	  sed 's/.*/CALL(&)/' >shared_calls.def
	sed 's/.*/(&,/' linked.calls | grep -Ff - sysroot/src/arch/system_calls.def >kernel_calls.def
	touch $@
$(entry_object): calls.checked

stubs.o: sdk/runtime/stubs.cc calls.checked sdk/kernel/gate/forward.h
	$(clang) $(kernel_flags) -c $< -o $@

import_stubs.o: sdk/runtime/import_stubs.cc calls.checked sdk/kernel/gate/forward.h
	sed 's/.*/CALL(&)/' linked.calls | grep -vxFf - shared_calls.def >process_calls.def
	$(clang) $(kernel_flags) -c $< -o $@

# The driver looks for these two in the linker's map: the calls that no kernel has, and those that
# only a shared kernel has.
$(out)/libmissing.a: calls.checked
	sed 's/^SYSTEM_CALL(\(.*\),.*/\1/' sysroot/src/arch/system_calls.def | grep -vxFf all.calls | \
	  $(call failing_calls,missing)

$(out)/libprocesses.a: calls.checked
	grep -vxFf linked.calls all.calls | $(call failing_calls,processes)

$(out)/processes_type.o: sdk/kernel/shared/host/instances.wit sdk/link/component-type.mjs $(rules)
	node "$(LINK)/component-type.mjs" $< processes | $(clang) $(target) -w -x assembler -c - -o $@

# ---- The C library ----
$(libc_objects): $(rules) headers.list
	$(clang) $(if $(filter %.cc,$(source)),$(libc_cpp_flags),$(libc_flags)) -mgc -MD -MP -c $(source) -o $@
libc/misc.syscall.o: calls.checked

# A source replaces musl's of the same base name.
$(out)/libc.a: $(libc_objects) libc.list
	cp sysroot/src/musl.a libc.a
	$(ar) dS libc.a $(addsuffix .o,$(basename $(notdir $(filter-out $(simd_sources) $(glibc_sources),$(libc_sources)))))
	$(ar) qs libc.a $(filter-out $(simd_objects) $(glibc_objects),$(libc_objects))
	mv libc.a $@

# The driver puts these before the other. The rewriter knows the C library by the archive's name.
$(out)/simd/libc.a: $(simd_objects) libc.list
	$(archive)

$(out)/glibc/libc.a: $(glibc_objects) libc.list
	$(archive)

headers.copied: $(headers) headers.list
	rm -rf $(out)/include
	mkdir $(out)/include
	for folder in $(includes); do \
	  cp -Rp $$folder/. $(out)/include || exit; done
	touch $@

# ---- Single objects ----
$(out)/%.o: sdk/runtime/%.c $(rules)
	$(clang) $(libc_flags) -c $< -o $@

# The rewriter knows the start of a stack by the file's name.
$(out)/reactor/crt1.o: sdk/runtime/crt1.c $(rules)
	$(clang) $(libc_flags) -DBACKTAB_REACTOR -c $< -o $@

# An archive, so that the allocator of a program or of a sanitizer takes precedence.
checked_heap.o: sdk/runtime/checked_heap.c $(wildcard sdk/libc/malloc/*) sdk/kernel/gate/memory_checks.h $(rules)
	$(clang) $(libc_flags) -c $< -o $@
$(out)/libsimulation.a: checked_heap.o
	$(archive)

$(out)/terminate.o: sdk/runtime/terminate.cc $(rules)
	$(clang) $(cpp_flags) -O2 -fwasm-exceptions -c $< -o $@

$(out)/%.bc: sdk/runtime/%.ll
	$(clang) $(target) -w -emit-llvm -c $< -o $@

$(out)/glibc_mark.o: $(out)/glibc_mark.bc $(out)/mark.bc
	$(clang) $(target) -w -Xclang -mlink-bitcode-file -Xclang $(out)/mark.bc -c $< -o $@

# The status of exit-with-code needs a component type, too.
$(out)/exit.o: sdk/runtime/exit.c sdk/runtime/exit.wit sdk/link/component-type.mjs $(rules)
	node "$(LINK)/component-type.mjs" sdk/runtime/exit.wit runtime >exit_type.s
	$(clang) $(libc_flags) -c $< exit_type.s
	"$(WASM_LD)" -r exit.o exit_type.o -o $@

# The types of WASI's functions, from which the encoder takes those that a program imports.
$(out)/command_type.o: $(rules)
	printf '%s\n' '.section ".custom_section.component-type:command","",@' \
	  '.incbin "sysroot/src/wasi/command.type"' | $(clang) $(target) -w -x assembler -c - -o $@

# wasi-libc's bindings, for programs that call WASI themselves.
$(out)/libwasi.a: $(rules)
	rm -f $@
	$(ar) rcs $@ sysroot/src/wasi/*.o

-include $(libc_objects:.o=.d) $(kernel_objects:.o=.d)
