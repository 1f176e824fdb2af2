# shellcheck shell=bash
# For builds that call cc, gcc, c++, g++ or ld by name, instead of through $CC or $CXX. Sourced by wrap.sh.
#
# Most builds that do so mean this machine's compiler, for a generator. So the names keep that meaning,
# except where it cannot be the right one.
# shellcheck disable=SC2154

readonly compiler_name='(g?cc|[gc]\+\+)'

# Makes the names stand for backtab's compilers, in a build that would not use them otherwise.
redirect_compilers() {
  local name
  # Its generators are then compiled for backtab too.
  [ "$runs_programs" = yes ] || return 0
  # An absolute path would not do, because ccache looks for the compiler in PATH.
  generate bin/for-build <<END
#!/usr/bin/env bash
own=$cross/compilers
BACKTAB_NOTES_NATIVE= PATH=\${PATH//"\$own:"/} exec "\$@"
END
  for name in {CC,CXX,CPP}_FOR_BUILD BUILD_CC HOSTCC HOSTCXX; do
    export "$name=$cross/bin/for-build ${!name}"
  done
  mkdir -p "$cross/compilers"
  for name in cc:cc gcc:cc c++:c++ g++:c++; do
    generate "compilers/${name%:*}" <<END
#!/bin/sh
exec $cross/bin/backtab-${name#*:} "\$@"
END
  done
  PATH=$cross/compilers:$PATH
}

# Makes the names stand for backtab's tools in commands that link WebAssembly objects, as after "LD = gcc".
redirect_linkers() {
  local name
  mkdir -p "$cross/linkers"
  for name in cc:cc gcc:cc c++:c++ g++:c++ ld:cc; do
    generate "linkers/${name%:*}" <<END
#!/usr/bin/env bash
name=${name%:*} compiler=$cross/bin/backtab-${name#*:} own=$cross/linkers
$(<"$cross_sources/linker.sh")
END
  done
  PATH=$cross/linkers:$PATH
}

# sets_own_compiler SCRIPT : whether a configure script overwrites $CC or $CXX.
sets_own_compiler() { grep -qsE "^(CC|CXX)=[\"']?${compiler_name}[\"']?[[:blank:]]*(#|\$)" "$1"; }

# expand_word WORD TEXT : prints it with the variables that a makefile's TEXT assigns. Others are left.
expand_word() {
  local word=$1 reference='\$[({]([[:alnum:]_]+)[)}]' value
  for _ in 1 2 3 4 5; do
    [[ $word =~ $reference ]] || break
    value=$(sed -nE "s/^(export )?${BASH_REMATCH[1]}[[:blank:]]*[:?]*=[[:blank:]]*([^[:blank:]]*)[[:blank:]]*\$/\\2/p" <<<"$2")
    [ "${BASH_REMATCH[1]}" != CURDIR ] || value=.
    [[ -n $value && $value != *$'\n'* ]] || break
    word=${word%%"${BASH_REMATCH[0]}"*}$value${word#*"${BASH_REMATCH[0]}"}
  done
  echo "$word"
}

# read_makefiles MAKEFILE… : sets $all to their text and that of the files that they include, without comments.
# Fails if an included file cannot be found. Asking make would run the makefiles' commands.
read_makefiles() {
  local pending=("$@") seen=' ' status=0 file text kind words word path
  local dependencies='\.(d|dep|depend|P)[)}]*$|^\$[({][[:alnum:]_]*(DEP|[Dd]ep)[[:alnum:]_]*[)}]+$'
  all=''
  while [ ${#pending[@]} -gt 0 ]; do
    file=${pending[0]} pending=("${pending[@]:1}")
    [[ -f $file && $seen != *" $file "* ]] || continue
    seen+="$file "
    text=$(sed -e :a -e '/\\$/N; s/\\\n/ /; ta' -e 's/#.*//' <"$file" | tr -d '\r')
    all+=$text$'\n'
    while read -r kind words; do
      words=${words//\$(wildcard /}
      for word in $words; do
        # Lists of dependencies have no commands.
        [[ ! $word =~ $dependencies ]] || continue
        # A directory that only make can compute is mostly the makefile's own.
        for path in $(expand_word "$word" "$all" | sed -E 's,^\$[({][[:alnum:]_]+[)}]/?([[:alnum:]_./-]+\)?)$,\1,; s,^([^(]*)\)$,\1,'); do
          if [ -f "$path" ]; then
            pending+=("$path")
          elif [[ $kind == include || $path == *'$'* || $'\n'$all == *$'\n'"$path":* ]]; then
            status=1
          fi
        done
      done
    done < <(grep -E '^ *(-|s)?include[[:blank:]]' <<<"$text")
  done
  return $status
}

readonly calls_make='[({]MAKE[)}]|[[:blank:]@](c?make|ninja)([[:blank:]]|$)'

# names_compiler TEXT : whether a makefile names one, other than in a variable that make's command line overrides.
names_compiler() {
  grep -vE '^[[:blank:]]*(CC|CXX|LD)[[:blank:]]*[:?]?=' <<<"$1" |
    grep -E "[=[:blank:]@]$compiler_name([[:blank:]]|\$)" >/dev/null
}

# has_own_compiler ALL TEXT : whether makefiles that never use $(CC) name a compiler or leave compiling to a script.
# TEXT is the part of ALL that is not about this machine.
has_own_compiler() {
  [ -n "$1" ] && { ! grep -qE "$calls_make|=[[:blank:]]*$compiler_name" <<<"$1" || names_compiler "$2"; }
}

# seems_self_contained MAKEFILE… : the same question, without includes and without any line that mentions this machine.
# Builds for 0.4.0 depend on this looser rule, such as one whose only $(CC) links into $(BUILD_DIR).
seems_self_contained() {
  local all text
  all=$(cat -- "$@" 2>/dev/null | sed 's/#.*//' || true)
  text=$(grep -viE 'host|build_|_build|native' <<<"$all" || true)
  ! grep -qE '\$[({](CC|CXX)[)}]|^-?include ' <<<"$text" && has_own_compiler "$all" "$text"
}

# compiler_names_mean MAKEFILE… : prints what a call of gcc or the like is for in their build.
#   target      They never use $(CC) or $(CXX), and name a compiler or leave compiling to a script.
#   generators  They name one only for this machine.
#   unknown     They use both, or leave compiling to makefiles that were not read.
compiler_names_mean() {
  local all text
  local uses_cc='\$[({](CC|CXX|(COMPILE|LINK)\.[[:alpha:]]+)[)}]'
  if seems_self_contained "$@"; then echo target && return; fi
  if ! read_makefiles "$@"; then echo unknown && return; fi
  text=$(grep -viE '^[^=]*(host|build_|_build|native)[[:alnum:]_]*[[:blank:]]*[:?+]?=' <<<"$all" || true)
  if ! grep -qE "$uses_cc" <<<"$text" && has_own_compiler "$all" "$text"; then
    echo target
  elif ! names_compiler "$text" && ! grep -qE "$calls_make" <<<"$all"; then
    echo generators
  else
    echo unknown
  fi
}
