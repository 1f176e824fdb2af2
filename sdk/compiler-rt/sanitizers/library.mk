# libasan.a and libubsan.a: the portable parts of LLVM's sanitizers, and this folder as their
# platform (docs/internals/sanitizers.md).

sanitizer: out/sanitizer/libasan.a out/sanitizer/libubsan.a

sanitizers := sdk/compiler-rt/sanitizers
sanitizer_flags := $(target) -Wno-unused-command-line-argument -std=c++23 -nostdinc++ -fno-builtin \
  -fno-exceptions -fno-rtti -fno-threadsafe-statics -isystem sanitizers/empty \
  -isystem compiler-rt/lib -include $(sanitizers)/port.h
sanitizer_inputs := $(wildcard $(sanitizers)/*.h) $(sanitizers)/library.mk sanitizers/empty

llvm_common := $(addprefix sanitizer_common/sanitizer_,allocator allocator_checks allocator_report \
    common common_libcdep file flag_parser flags libc mutex printf range stack_store \
    stacktrace stacktrace_libcdep stacktrace_printer suppressions symbolizer symbolizer_libcdep \
    symbolizer_markup symbolizer_report termination thread_arg_retval thread_history \
    thread_registry tls_get_addr)
llvm_depot := sanitizer_common/sanitizer_stackdepot
llvm_ubsan := $(addprefix ubsan/ubsan_,diag flags handlers init monitor value)
llvm_standalone := $(addprefix ubsan/ubsan_,diag_standalone init_standalone signals_standalone)
llvm_minimal := ubsan_minimal/ubsan_minimal_handlers
llvm_lsan := lsan/lsan_common lsan/lsan_common_emscripten
llvm_flags := asan/asan_flags
llvm_asan := $(addprefix asan/asan_,activation allocator debugging descriptions errors fake_stack \
    globals interceptors_memintrinsics malloc_linux memory_profile new_delete poisoning report rtl \
    stack stats suppressions thread)

llvm_options := -Os
# Emscripten's strings of options come from malloc.
sanitizers/llvm-flags.o sanitizers/llvm-ubsan.o: llvm_options += '-Dfree(options)='
# The kernel needs the C library's own copies of these.
sanitizers/llvm-asan.o: llvm_options := -O2 $(foreach name,memcpy memmove memset,-D$(name)=__unused_$(name))

# port.h takes the place of these headers.
sanitizers/empty:
	mkdir -p $@/emscripten $@/wasi
	cd $@ && touch emscripten.h emscripten_internal.h emscripten/heap.h wasi/api.h

# Each group is one file, since most of the time goes into headers.
sanitizers/llvm-%.o: $(sanitizer_inputs)
	printf '#include "%s.cpp"\n' $(llvm_$*) | \
	  $(clang) $(sanitizer_flags) $(llvm_options) -w -x c++ -c - -o $@

sanitizers/%.o: $(sanitizers)/%.cc $(sanitizer_inputs)
	$(clang) $(sanitizer_flags) -O2 -Wall -Wextra -Werror -c $< -o $@

sanitizer_objects = $(patsubst %,sanitizers/%.o,$1 llvm-common llvm-ubsan platform reports stack_traces)
out/sanitizer/libubsan.a: $(call sanitizer_objects,llvm-standalone llvm-minimal)
out/sanitizer/libasan.a: $(call sanitizer_objects,llvm-asan llvm-depot llvm-flags llvm-lsan library_calls shadow stacks)
out/sanitizer/libasan.a out/sanitizer/libubsan.a:
	mkdir -p out/sanitizer
	rm -f $@
	$(ar) rcs $@ $^
