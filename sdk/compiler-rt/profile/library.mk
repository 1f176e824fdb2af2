# LLVM's library for coverage and profiles. runtime.c replaces its InstrProfilingRuntime.cpp.

profile_parts := InstrProfiling $(addprefix InstrProfiling,Buffer File Internal Merge MergeFile \
  NameVar PlatformLinux Util Value VersionVar Writer)
profile_flags := $(target) -O2 -isystem compiler-rt/include -isystem compiler-rt/lib/profile \
  -DCOMPILER_RT_HAS_ATOMICS=1 -DCOMPILER_RT_HAS_FCNTL_LCK=1 -DCOMPILER_RT_HAS_UNAME=1 \
  -Dgetpid=backtab_profile_process -Wno-unused-command-line-argument

compiler-rt: $(out)/libprofile.a
$(out)/libprofile.a: $(profile_parts:%=profile/%.o) profile/runtime.o | $(out)/include
	rm -f $@
	$(ar) rcs $@ $^

profile/%.o: compiler-rt/lib/profile/%.c sdk/compiler-rt/profile/library.mk
	mkdir -p profile
	$(clang) $(profile_flags) -w -c $< -o $@

profile/runtime.o: sdk/compiler-rt/profile/runtime.c sdk/compiler-rt/profile/library.mk
	mkdir -p profile
	$(clang) $(profile_flags) -Wall -Wextra -Werror -c $< -o $@
