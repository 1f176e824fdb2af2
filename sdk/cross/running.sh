# shellcheck shell=bash
# Lets a build run the programs that it has linked. Sourced by environment.sh.
# docs/internals/build-runner.md describes the parts.
# shellcheck disable=SC2154

# Prints a Node.js that can run programs. Only a checkout has its own.
newer_node() {
  local node
  for node in "$(dirname "$BACKTAB_LAUNCHER")/node_modules/.bin/node" "$(command -v node)"; do
    if [[ $("$node" --version 2>/dev/null) =~ ^v(2[4-9]|[3-9][0-9])\. ]]; then
      echo "$node"
      return
    fi
  done
  return 1
}

# Compiles the hook and the client for this machine, into $hooks.
build_native_parts() {
  local compiler draft=$hooks.$$.$RANDOM
  local options=(-O1 -DHOOK="\"$hooks/hook.so\"" -DCLIENT="\"$hooks/run-client\""
    -DRUNNER="\"$cross/bin/runner\"")
  [ ! -e "$hooks" ] || return 0
  mkdir -p "$draft/${hooks##*/}"
  for compiler in cc "$CC_FOR_BUILD" "$(toolchain_setting clang)"; do
    (
      cd "$draft/${hooks##*/}" &&
        $compiler "${options[@]}" -shared -fPIC "$cross_sources/exec_hook.c" -ldl -o hook.so &&
        $compiler "${options[@]}" "$cross_sources"/{run_client,frames,supervisor}.c -o run-client &&
        printf '\0asm' >probe && chmod +x probe
    ) >/dev/null 2>&1 || continue
    # This fails if another build was faster.
    mv "$draft/${hooks##*/}" "$cross" 2>/dev/null
    break
  done
  rm -rf "$draft"
  [ -e "$hooks" ]
}

# Whether the hook works in this command, which executes $hooks/probe.
is_hooked() { LD_PRELOAD=$hooks/hook.so BACKTAB_RUNNER=probe MAKEFLAGS='' "$@" >/dev/null 2>&1; }

# Prepares all that running programs needs, or prints what prevents it.
find_obstacle() {
  local node runner=${BACKTAB_LAUNCHER%/*}/build/cli/build-runner.mjs
  if [[ $OSTYPE != linux* ]]; then
    echo 'that needs Linux'
  elif [ ! -e "$runner" ]; then
    echo 'the tool is not built yet, so run make in the checkout'
  elif ! node=$(newer_node); then
    echo 'that needs Node.js 26 or newer'
  elif ! build_native_parts; then
    echo 'that needs a C compiler for this machine, such as gcc'
  else
    generate bin/runner <<END
#!/usr/bin/env bash
NODE_OPTIONS= exec $(printf '%q ' "$node" "$runner")
END
    is_hooked /bin/sh -c "$hooks/probe" &&
      { ! command -v make >/dev/null || is_hooked make -f - <<<"probe:;$hooks/probe"; } ||
      echo '/bin/sh or make ignores LD_PRELOAD, as statically linked programs do'
  fi
}

# Prints what Autoconf's scripts read in both kinds of build.
print_site() {
  echo "backtab_prefix=$prefix"
  cat "$cross_sources"/{triples.sh,config.site}
}

# A Makefile from a configure script that could run programs expects to run them under a plain make too.
# So config.status makes it include this file, behind its line "CC = @CC@". Shell scripts have no space
# there. With other flags for the shell, make leaves every command to the shell, which gets the hook.
generate_running_files() {
  generate running.mk <<END
ifeq (,\$(findstring $hooks/hook.so,\$(LD_PRELOAD)))
export LD_PRELOAD += $hooks/hook.so
export CONFIG_SITE = $cross/running.site
.SHELLFLAGS += --
endif
END
  generate running.site <<END
$(print_site)

# The checks are run, although --host differs from --build.
cross_compiling=no
extrasub='/^CC[[:blank:]]*=[[:blank:]]\\{1,\\}@CC@[[:blank:]]*\$/a\\\\
-include $cross/running.mk'
END
}

# Sets $hooks, and $runs_programs to yes or no. Exports what the build needs in either case.
enter_running_environment() {
  local obstacle key
  key=$(cat "$cross_sources"/*.[ch] - <<<"${BASH_VERSINFO[5]} $cross" | cksum)
  hooks=$cross/native-${key%% *}
  runs_programs=no
  # What CMake and Meson put before a program.
  generate bin/run <<END
#!/usr/bin/env bash
# Outside the wrappers, tests get an empty disk instead of this machine's files.
is_test=\${CTEST_INTERACTIVE_DEBUG_MODE-}\${MESON_TEST_ITERATION-}
if [[ ( -z \$is_test || -n \${BACKTAB_RUNNER-} ) && \${BACKTAB_RUN_PROGRAMS-} != 0 &&
  -z \${BACKTAB_CANNOT_RUN-} && \${BACKTAB_RUNTIME-} != browser &&
  -f \$1 && -e $hooks && -e $cross/bin/runner ]]; then
  # The program's commands may run other programs of the build.
  [[ \${LD_PRELOAD-} == *$hooks/hook.so* ]] || export LD_PRELOAD=\${LD_PRELOAD:+\$LD_PRELOAD:}$hooks/hook.so
  exec $hooks/run-client "\${BACKTAB_RUNNER-}" "\$1" "\$@"
fi
exec $(printf %q "$BACKTAB_LAUNCHER") run --runtime "\${BACKTAB_RUNTIME:-auto}" "\$@"
END
  # The same with --sim.
  generate bin/sim <<END
#!/usr/bin/env bash
# Checks and generators are not simulated.
[[ -n \${CTEST_INTERACTIVE_DEBUG_MODE-}\${MESON_EXE_WRAPPER-} ]] || exec $cross/bin/run "\$@"
exec $(printf %q "$BACKTAB_LAUNCHER") sim --test -- "\$@"
END
  if [[ ${BACKTAB_RUN_PROGRAMS-} != 0 && -z ${BACKTAB_CANNOT_RUN-} && ${BACKTAB_RUNTIME-} != browser ]]; then
    obstacle=$(find_obstacle || true)
    if [ -z "$obstacle" ]; then
      runs_programs=yes
    else
      say "note: this build cannot run the programs that it links: $obstacle. It is a cross build," \
        'whose configure script may guess wrongly; BACKTAB_RUN_PROGRAMS=0 hides this note'
      # For nested wrappers. BACKTAB_RUN_PROGRAMS=0 would also take the files from a nested cargo or go.
      export BACKTAB_CANNOT_RUN=1
    fi
  fi
  if [ $runs_programs = yes ]; then
    generate_running_files
    export CONFIG_SITE=$cross/running.site
    [[ ${LD_PRELOAD-} == *"$hooks/hook.so"* ]] ||
      export LD_PRELOAD=${LD_PRELOAD:+$LD_PRELOAD:}$hooks/hook.so
  else
    print_site | cat - "$cross_sources/guessing.site" | generate config.site
    export CONFIG_SITE=$cross/config.site
  fi
}
