#!/usr/bin/env bash
# build-musl.sh SYSROOT headers|library
#
# musl for wasm32, from its unedited source in SYSROOT/src/musl and Linux's headers in
# SYSROOT/src/linux. The first step makes SYSROOT/include, and SYSROOT/src/arch for the library's own
# use. The second makes SYSROOT/src/musl.a, which setup/runtime.mk completes to libc.a. WASM_CC and
# WASM_AR name the tools.
#
# wasm32 takes its system call numbers and structures from riscv32, Linux's newest 32-bit port. What
# differs is in libc/arch.
set -euo pipefail
sdk=$(dirname "$(readlink -f "$0")")
cd "$1"
export LC_ALL=C
musl=src/musl
riscv=$musl/arch/riscv32

# with_sys_names FILE : definitions of __NR_name, and the same as SYS_name.
with_sys_names() {
  cat "$1"
  sed -nE 's/^#define __NR_([[:alnum:]_]+)[[:space:]].*/#define SYS_\1 __NR_\1/p' "$1"
}

make_headers() {
  local header
  mkdir -p include/{bits,asm} src/arch/bits
  cp -R $musl/include/. include
  cp $musl/arch/generic/bits/*.h include/bits
  cp $riscv/bits/{float,ipcstat,msg,sem,shm,signal,user}.h include/bits
  cp "$sdk"/libc/arch/bits/*.h include/bits
  cp -R "$sdk/libc/arch/include" include/wasm32-wasip2
  rm include/alltypes.h.in
  sed -f $musl/tools/mkalltypes.sed "$sdk/libc/arch/bits/alltypes.h.in" $musl/include/alltypes.h.in \
    >include/bits/alltypes.h

  grep -vE 'riscv|arch_specific' $riscv/bits/syscall.h.in >src/numbers.h
  grep -q close_range src/numbers.h || echo '#define __NR_close_range 436' >>src/numbers.h
  sed -nE 's/^#define __NR_([[:alnum:]_]+)[[:space:]]+([0-9]+)$/SYSTEM_CALL(\1, \2)/p' \
    src/numbers.h >src/arch/system_calls.def
  # musl's own sources must find these before the generic ones.
  cp include/bits/*.h src/arch/bits
  # musl chooses its code by the names that exist, so it does not get the additional ones.
  with_sys_names src/numbers.h >src/arch/bits/syscall.h
  cat "$sdk/libc/arch/more_calls.h" >>src/numbers.h
  with_sys_names src/numbers.h >include/bits/syscall.h
  rm src/numbers.h
  cp "$sdk"/libc/arch/*.h $riscv/{kstat,reloc}.h src/arch
  echo "#define VERSION \"$(cat $musl/VERSION)\"" >src/arch/version.h

  mv src/linux/usr/include/{linux,asm-generic} include
  for header in auxvec bitsperlong errno fcntl ioctl ioctls ipcbuf mman msgbuf param poll resource \
    sembuf setup shmbuf siginfo signal socket sockios stat statfs swab termbits termios types; do
    echo "#include <asm-generic/$header.h>" >"include/asm/$header.h"
  done
  echo '#include <linux/byteorder/little_endian.h>' >include/asm/byteorder.h
  echo '#include <bits/syscall.h>' >include/asm/unistd.h
  printf '%s\n' '#ifndef __ASM_GENERIC_POSIX_TYPES_H' '#define __kernel_size_t __kernel_size_t' \
    'typedef unsigned long __kernel_size_t;' 'typedef long __kernel_ssize_t;' \
    'typedef long __kernel_ptrdiff_t;' '#include <asm-generic/posix_types.h>' '#endif' \
    >include/asm/posix_types.h
  touch include/asm/{ptrace,sigcontext}.h
  rm -r src/linux
}

# shellcheck disable=SC2207 # No flag or relative path has a space.
make_library() {
  local flags sources count line group source name
  flags=($(grep -hv '^#' "$sdk/setup/target.flags"))
  flags+=(-std=c99 -O2 -fno-vectorize -fno-slp-vectorize -w -ffreestanding -fno-strict-aliasing
    -nostdinc -D_XOPEN_SOURCE=700 -Isrc/arch "-I$musl"/{arch/generic,src/include,src/internal} -Iinclude)
  sources=($(printf '%s\n' $musl/src/*/*.c |
    grep -vFf <(sed '/^#/d; s|^|/src/|' "$sdk/libc/omitted.txt")))
  # Half of the time goes into headers, so one that many sources begin with is precompiled.
  grep -H -m 1 '^#' "${sources[@]}" >src/first-lines
  while read -r count line; do
    ((count >= 30)) || break
    echo "$line" >src/first.h
    "$WASM_CC" "${flags[@]}" -x c-header src/first.h -o src/first.pch
    group=($(grep -F ":$line" src/first-lines | cut -d : -f 1))
    "$sdk/compile-many.sh" "$WASM_CC" "${flags[@]}" -include-pch src/first.pch -- "${group[@]}"
  done < <(cut -d : -f 2 src/first-lines | grep '^#include' | sort | uniq -c | sort -rn)
  rm -f src/first[-.]*
  group=()
  for source in "${sources[@]}"; do [ -e "${source%.c}.o" ] || group+=("$source"); done
  "$sdk/compile-many.sh" "$WASM_CC" "${flags[@]}" -- ${group[@]+"${group[@]}"}
  # An archive knows its members by their base name alone, and musl has two clone.c.
  mv $musl/src/linux/{,linux_}clone.o
  "$WASM_AR" rcS src/musl.a $musl/src/*/*.o
  rm $musl/src/*/*.o
  # Builds name these, and all their functions are in libc.a.
  mkdir -p lib
  for name in crypt dl m pthread resolv rt util xnet anl setjmp gomp omp iomp5 \
    c-printscan-{long-double,no-floating-point} wasi-emulated-{getpid,mman,process-clocks,signal}; do
    echo '!<arch>' >"lib/lib$name.a"
  done
}

"make_$2"
