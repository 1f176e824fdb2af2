# The packages of npm, and a Node.js for the project's own tools. Sourced by setup.sh.

# The Node.js that runs the project's own tools and tests where the installed one cannot.
readonly node_version=26.10.0

# set_up_npm all|needed : all packages, or those that the toolchain and the demo need.
set_up_npm() {
  local lock=$root/node_modules/.package-lock.json partial=$root/node_modules/.partial version
  # No package needs its install script.
  local options=(--ignore-scripts --no-audit --no-fund)
  # An installed package needs none.
  [ -e "$root/package-lock.json" ] || return 0
  if [ -e "$lock" ] && [ ! "$root/package-lock.json" -nt "$lock" ] &&
    { [ "$1" = needed ] || [ ! -e "$partial" ]; }; then
    return
  fi
  version=$(node --version 2>/dev/null || true)
  [[ $version =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 20)) && command -v npm >/dev/null ||
    fail "Node.js 20 or newer with npm is missing${version:+ (node is $version)}; install it and try again"
  if [ "$1" = needed ] && { [ ! -e "$lock" ] || [ -e "$partial" ]; }; then
    say "installing the JavaScript packages of the demo (45 MB)"
    options+=(--omit=dev)
  else
    say "installing all JavaScript packages (200 MB)"
  fi
  cd "$root"
  # Only `npm install` adds to what is there.
  if [ -e "$lock" ]; then
    quietly npm install --no-save "${options[@]}"
  else
    quietly npm ci "${options[@]}"
  fi || fail "npm could not install the packages of package-lock.json: $reason"
  if [[ ${options[*]} = *--omit* ]]; then
    quietly unpack_wit || fail "npm could not download the .wit files of WASI: $reason"
    touch "$partial"
  else
    rm -f "$partial"
  fi
  touch "$lock"
}

# The bindings are generated from the .wit files in jco. The demo takes only those, without the
# compilers that jco depends on.
unpack_wit() (
  jco=@bytecodealliance/jco
  version=$(node -p "require('./package.json').devDependencies['$jco']") &&
    mkdir -p "node_modules/$jco" && cd "node_modules/$jco" &&
    tarball=$(npm pack --silent --prefix . "$jco@$version") &&
    tar -xzf "$tarball" --strip-components=1 package/lib/wit && rm "$tarball"
)

# What runs the project's own tools and tests.
node_link=$root/node_modules/.bin/node

# Sets $node to a Node.js that runs TypeScript, and programs that wait, without being asked to: the
# installed one, or else that in $toolchain/node.
find_node() {
  # What is found in PATH may only start the real one.
  node=$(node -e 'if (process.features.typescript && WebAssembly.Suspending) console.log(process.execPath)' \
    2>/dev/null || true)
  [ -z "$node" ] || return 0
  node=$toolchain/node/bin/node
  # An installer that was interrupted may have left the program without its libraries.
  [ ! -x "$node" ] || [ "$(cat "$stamps/node" 2>/dev/null)" != $node_version ] || return 0
  rm -f "$stamps/node"
  download_node
  echo $node_version >"$stamps/node"
}

# Gets $toolchain/node: conda-forge's where one of its installers is, since npm has only packages that
# others than the authors of Node.js have made.
download_node() {
  local installer processor
  rm -rf "$toolchain/node"
  for installer in micromamba mamba conda; do
    command -v $installer >/dev/null || continue
    say "installing Node.js $node_version from conda-forge (50 MB)"
    quietly $installer create --yes --prefix "$toolchain/node" --override-channels \
      --channel conda-forge "nodejs=$node_version" && return
    say "$installer could not install Node.js: $reason"
    rm -rf "$toolchain/node"
    break
  done
  case $(uname -m) in
    x86_64) processor=x64 ;;
    aarch64) processor=arm64 ;;
    *) fail "npm has no Node.js for this processor, $(uname -m); install version $node_version" ;;
  esac
  say "installing Node.js $node_version from npm (60 MB)"
  quietly npm install --prefix "$toolchain/node" --ignore-scripts --no-audit --no-fund \
    "node-linux-$processor@$node_version" || fail "npm could not install Node.js: $reason"
  ln -s "node_modules/node-linux-$processor/bin" "$toolchain/node/bin"
}
