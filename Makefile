# make          set up and build everything
# make demo     build and show the main job; HEADLESS=1: kill a browser without a display, and read the data back
# make first    build the package of PostgreSQL, and run the README's example of it
# make raft-component  build and serve examples/raft-component; PORT=7378
# make site     put the demo and the docs into build/site as static files, for any web server
# make test     set up, build, test each capability; SUITE=unit: one tier of tests/table.ts, a folder or a file;
#               SUITE=changed: those that guard what you have changed; LONG=1: all levels but that of a release
# make test-more  lint, the other tests for every change, and the slower ones that guard what has changed
# make test-list  print the tests that `make test` and `make test-more` run for this change; SUITE, LONG: as for `make test`
# make check    the developer's loop: lint of what has changed, unit tests, one path through Chromium
# make lint     formatting and static checks; CHANGED=1: of C, C++ and shell only what differs from upstream
# make format   apply the formatting
# make api-reference  generate docs/reference/api from the TSDoc
# make linux-reference  generate the tables of system calls in docs/reference/linux.md
# make gallery  build well-known programs and applications for the tab; PROGRAM=redis: one; TEST=1: test them, too
# make upstream-tests  run the test suites of PostgreSQL, MariaDB, Redis, Valkey and CPython; PROGRAM=postgres-18: of one port
# make soak     programs in tabs that nobody looks at, for 15 minutes: SECONDS=900
# make sim      run simulated Raft clusters until one goes wrong, also under load: SEEDS=100000, from SEED=1 on
# make sim-proof  find published bugs with the simulator, and run raftd under it: SCENARIO='redis-* lmdb' SEEDS=100 SEED=1
# make jepsen   stop, kill, part and change clusters of raftd while clients write: ROUNDS=100 SEED=1; in tabs: BROWSER=chromium|firefox
# make machines do that to tabs and native nodes on machines of their own, joined by NATS: ROUNDS=20 SEED=1
# make crash    kill a browser at work, again and again: ROUNDS=100 SEED=1 BROWSER=chromium|firefox
# make fuzz     give the Raft library and the parsers all kinds of input, for 10 minutes: SECONDS=600; SEED=1: the same inputs each time
# make posix-tests  run the Open POSIX Test Suite; INTERFACE='mmap sig*': some interfaces; SAMPLE=100 SEED=1: a sample
# make glibc-tests  run gnulib's and glibc's tests of the C library; TEST='time tst-scanf*': some folders or tests; SAMPLE=100 SEED=1: a sample
# make gcc-tests  run GCC's execution tests; TEST='g++.dg/eh pr6*.c': some folders or files; SAMPLE=100 SEED=1: a sample
# make census   build Debian's source packages unchanged, and run their tests; PACKAGES='lzip gperf': some
# make newcomer run the demo from nothing on a fresh Debian, as root: RELEASE=trixie; TEST=1: the tests, too;
#               WORKFLOW=test: a job of the hosted workflows
# make release  build, test and record the parts of a release that are not current; PART=core: one;
#               PACKAGE=redis: only the tests of one package
# make dist     write the npm packages of a release to build/dist; PORTS='zlib lz4' SERVERS=redis: only these
# make publish  upload the packages in build/dist to an npm registry: REGISTRY=URL; PACKAGE=redis: one
# make lock     put Debian's current files into builder/sources.lock.json; ONLY=bookworm/source/redis: update or add one
# make minimal  install and use them in a root that has only Node.js, conda-forge's clang and Firefox, as root
# make bench    measure what the performance page shows; SUITE=calls: one suite; SUITE=all: everything
# make bench-page  write the results of `make bench` into the performance page and the README

.SUFFIXES:
.DELETE_ON_ERROR:
.PHONY: all setup setup-tests build test test-more check crash jepsen machines soak sim fuzz lint format bench demo site clean

node := node_modules/.bin/node
toolchain := $(or $(BACKTAB_TOOLCHAIN),$(CURDIR)/.toolchain)

all: build

setup:
	@sdk/setup.sh $(or $(components),npm toolchain browsers)

setup-tests:
	@sdk/setup.sh npm toolchain browsers tests nats llhttp mbedtls

# ---- TypeScript ----
shim_sources := $(shell find shim/src shim/generate -name '*.ts' ! -path '*/generated/*')

generated := shim/src/generated/.stamp
$(generated): $(wildcard shim/generate/*.ts) shim/src/abi/wit.ts package.json | setup
	@$(node) shim/generate/main.ts
	@touch $@

# During `make release`, these two are links into the installed package. A killed run leaves them behind.
.PHONY: typescript unlink-installed
unlink-installed:
	@for build in shim/dist build/cli; do [ ! -L $$build ] || rm $$build; done

ifndef BACKTAB_INSTALLED
typescript: $(generated) unlink-installed
	@$(node) release/bundling/build.ts
endif

# ---- C++ ----
# Each build directory is one way to build all of it: natively by g++; by clang, as a second opinion on
# warnings, with the sanitizers and the fuzzers; and to WebAssembly.
.PHONY: native sanitized wasm
native: cmake_options := -DCMAKE_BUILD_TYPE=RelWithDebInfo
native: targets := --target all unit-tests benchmarks
sanitized: cmake_options := -DCMAKE_BUILD_TYPE=RelWithDebInfo -DCMAKE_CXX_COMPILER="$(toolchain)/llvm/bin/clang++" -DBACKTAB_SANITIZE=ON
wasm: cmake_options := -DCMAKE_BUILD_TYPE=Release -DCMAKE_TOOLCHAIN_FILE="$(CURDIR)/sdk/cmake/backtab.cmake"
native sanitized: | setup-tests
native sanitized wasm: | setup
	@mkdir -p build/$@
	@$(node) tools/ccache/environment.ts $@ > build/$@.env.$$$$ && mv build/$@.env.$$$$ build/$@.env
	@# CMake can take neither other options nor a directory that was moved, and cannot see another compiler.
	@. build/$@.env; options=$$(echo "$(CURDIR)" $(cmake_options) $$CCACHE_NAMESPACE); \
	if [ "$$(cat build/$@/options 2>/dev/null)" != "$$options" ]; then \
	  rm -rf build/$@/*; \
	  tools/step.sh build/$@.log "configuring build/$@" \
	    cmake -S . -B build/$@ $(cmake_options) --log-level=WARNING || exit; \
	  echo "$$options" > build/$@/options; fi
	@# It may name targets that are newer than what was configured.
	@$(if $(targets),tools/step.sh build/$@.log "configuring build/$@" \
	  cmake --build build/$@ --target cmake_check_build_system,:)
	@. build/$@.env; tools/step.sh build/$@.log "compiling C++ in build/$@ ($(or $(duration),some minutes the first time))" \
	  cmake --build build/$@ $(targets) -j $$(nproc) -- --quiet

# Without the unit tests.
.PHONY: native-programs
native-programs:
	@$(MAKE) --no-print-directory native targets='--target all'

# What `make test` runs.
.PHONY: basic-native basic-wasm
basic-native basic-wasm:
	@$(MAKE) --no-print-directory $(@:basic-%=%) targets='--target basic-programs'

# What `make check` runs.
.PHONY: unit-tests page-programs
unit-tests:
	@$(MAKE) --no-print-directory native targets='--target unit-tests'
page-programs:
	@$(MAKE) --no-print-directory wasm targets='--target busy-writer carry echo ends peer records'

# Programs are linked again for another kernel or rewriter, which CMake cannot see.
wasm: relink
.PHONY: relink
relink: | setup
	@if [ -e build/wasm/Makefile ] && \
	  [ -n "$$(find "$(toolchain)/stamps/driver" "$(toolchain)/stamps/runtime" -newer build/wasm/Makefile)" ]; then \
	  find build/wasm -name '*.wasm' -delete; touch build/wasm/Makefile; fi

build: typescript native wasm

# ---- use ----
.PHONY: first
first: components := npm toolchain
first: typescript
	@$(node) release/first.ts

# The demo has the least that shows it; the rest of the project is set up and built by the others, and
# the programs for Raft while somebody looks at the first page.
demo:
	@$(MAKE) --no-print-directory -j 2 pages wasm components=demo duration='a quarter of a minute' \
	  targets='--target kv-programs'
	@$(node) site/demo.ts

.PHONY: raft-component
raft-component: components := npm toolchain
raft-component: targets := --target raft-node
raft-component: typescript wasm
	@$(node) examples/raft-component/serve.ts

site: components := demo
site: targets := --target kv-server kv-client raftd file-server raftlog witness simulate
site: pages html-docs playground wasm
	@$(node) release/site/site.mjs

# The generator is not among the demo's packages: the demo runs this when its docs are first opened.
.PHONY: html-docs
html-docs:
	@sdk/setup.sh npm
	@$(node) release/site/docs.mjs

# The compiler of the page Playground. The demo runs this when Run is first pressed.
.PHONY: playground
playground: components := toolchain
playground: | setup
	@$(node) release/site/playground.ts

.PHONY: api-reference
api-reference: $(generated)
	@$(node) tools/api-reference/generate.ts

.PHONY: linux-reference
linux-reference: components := npm toolchain
linux-reference: | setup
	@$(node) tools/system-calls/main.ts

.PHONY: pages
pages: $(generated) unlink-installed
	@$(node) release/bundling/cli.mjs
	@$(node) release/site/pages.mjs

test: setup-tests
	@$(node) tests/run.ts $(SUITE)

test-more: lint
	@$(node) tests/run.ts test-more added

.PHONY: test-list
test-list: components := npm
test-list: | setup
	@$(node) tests/run.ts --list $(or $(SUITE),$(if $(LONG),,capabilities test-more added))

check: setup-tests
	@$(node) tests/run.ts check

soak: setup-tests build
	@BACKTAB_SOAK_SECONDS=$(or $(SECONDS),900) $(node) --disable-warning=ExperimentalWarning --test tests/durability/soak/background.test.ts

.PHONY: gallery
gallery: $(if $(TEST),setup-tests build,typescript)
	@$(node) builder/gallery.ts $(PROGRAM)
	@$(node) release/applications.ts $(PROGRAM)
	@$(if $(TEST),sdk/setup.sh gallery postgres)
	@$(if $(TEST),$(node) release/port-tests.ts gallery $(PROGRAM))

.PHONY: upstream-tests
upstream-tests: typescript
	@BACKTAB_SAMPLE=$(SAMPLE) BACKTAB_SEED=$(SEED) $(node) release/port-tests.ts upstream $(PROGRAM)

crash: setup-tests build
	@for work in browser-kills raft-storage; do \
	  BACKTAB_TEST_BROWSER=$(BROWSER) BACKTAB_ROUNDS=$(or $(ROUNDS),100) BACKTAB_SEED=$(SEED) \
	    $(node) --disable-warning=ExperimentalWarning tests/durability/crash/$$work.test.ts || exit; \
	done

.PHONY: sim-proof
sim-proof: $(generated)
	@set -f; BACKTAB_ROUNDS=$(SEEDS) BACKTAB_SEED=$(SEED) \
	  $(node) --disable-warning=ExperimentalWarning --external-memory-accounted-in-global-limit \
	  --initial-old-space-size=256 --min-semi-space-size=32 --single-threaded-gc \
	  --no-liftoff --no-wasm-inlining tests/sim/proof/main.ts $(SCENARIO)

jepsen: native-programs $(if $(BROWSER),setup-tests build)
	@BACKTAB_TEST_BROWSER=$(BROWSER) BACKTAB_ROUNDS=$(or $(ROUNDS),100) BACKTAB_SEED=$(or $(SEED),1) \
	  $(node) --disable-warning=ExperimentalWarning --test raft-wasm/jepsen.test.ts

machines: setup-tests build
	@sdk/setup.sh node-20
	@BACKTAB_ROUNDS=$(or $(ROUNDS),20) BACKTAB_SEED=$(or $(SEED),1) \
	  $(node) --disable-warning=ExperimentalWarning --test tests/network/machines/raft.test.ts

fuzz: sanitized $(generated)
	@$(node) tests/fuzz/main.ts $(or $(SECONDS),600) $(SEED)

.PHONY: posix-tests
posix-tests: typescript
	@set -f; BACKTAB_SAMPLE=$(SAMPLE) BACKTAB_SEED=$(SEED) \
	  $(node) --disable-warning=ExperimentalWarning tests/linux/posix/main.ts $(INTERFACE)

.PHONY: gcc-tests
gcc-tests: $(generated)
	@set -f; BACKTAB_SAMPLE=$(SAMPLE) BACKTAB_SEED=$(or $(SEED),$(BACKTAB_SEED)) \
	  $(node) --disable-warning=ExperimentalWarning tests/linux/gcc/main.ts $(TEST)

.PHONY: glibc-tests
glibc-tests: typescript
	@./backtab port build shell >/dev/null
	@set -f; BACKTAB_SAMPLE=$(SAMPLE) BACKTAB_SEED=$(or $(SEED),$(BACKTAB_SEED)) \
	  $(node) --disable-warning=ExperimentalWarning tests/linux/glibc/main.ts $(TEST)

.PHONY: census
census: typescript
	@sdk/setup.sh census
	@$(node) tests/linux/census/main.ts $(PACKAGES)

.PHONY: fresh-typescript release previous-release newest-system dist publish minimal
# Files of earlier builds must not be packed.
fresh-typescript: | setup
	@rm -rf build/cli shim/dist
	@$(MAKE) --no-print-directory typescript

release: setup-tests fresh-typescript
	@BACKTAB_RELEASE=1 sdk/setup.sh
	@$(node) release/main.ts --parts '$(PART)' --packages '$(PACKAGE)' $(SUITE)

previous-release: | setup
	@$(node) release/previous.ts

newest-system: $(generated)
	@$(node) tests/packages/newest/system.ts

dist: fresh-typescript
	@$(node) release/dist/main.ts $(if $(filter-out undefined,$(origin PORTS)),--ports '$(PORTS)') \
	  $(if $(filter-out undefined,$(origin SERVERS)),--servers '$(SERVERS)')

publish: components := npm
publish: $(generated)
	@$(node) release/publish.ts --packages '$(PACKAGE)' '$(REGISTRY)'

minimal: typescript
	@sdk/setup.sh conda
	@$(node) --disable-warning=ExperimentalWarning --test tests/packages/npm/minimal.test.ts

.PHONY: lock
lock:
	@sdk/setup.sh npm
	@$(node) builder/update-lock.ts $(ONLY)

.PHONY: newcomer
newcomer:
	@tools/newcomer.sh $(RELEASE)

sim: native-programs
	@build/native/raft-sim/explore --seeds $(or $(SEEDS),10000) $(if $(SEED),--first-seed $(SEED))
	@# A seed under load takes about ten times as long.
	@for scenario in load-absences load-everything; do \
	  build/native/raft-sim/explore --scenario $$scenario --seeds $$((($(or $(SEEDS),10000) + 19) / 20)) \
	    $(if $(SEED),--first-seed $(SEED)) || exit; \
	done

bench: setup-tests typescript
	@$(if $(LONG),BACKTAB_LONG=1) $(node) bench/main.ts $(SUITE)

.PHONY: bench-page
bench-page:
	@$(node) bench/publish/main.ts

# Each version formats otherwise; Debian 12 and 13 both have this one.
clang_format := clang-format-19
cpp_files = $(shell git ls-files '*.cc' '*.h' '*.c' '*.inc')
lint format: | setup-tests
# Tests import the package by its name.
shim/dist/types/index.d.ts:
	@$(MAKE) --no-print-directory typescript
lint: $(generated) | shim/dist/types/index.d.ts
	@$(node) node_modules/typescript/bin/tsc
	@# This format is one line a fault, with what to do.
	@$(node) node_modules/oxlint/bin/oxlint --format agent
	@$(node) node_modules/oxfmt/bin/oxfmt --list-different || \
	  { echo 'These files are not formatted; make format does it.' >&2; exit 1; }
	@$(clang_format) --dry-run --Werror $(cpp_files)
	@sdk/setup.sh go
	@$(node) tools/lint/sources.ts $(if $(CHANGED),--changed)

format:
	@$(node) node_modules/oxfmt/bin/oxfmt
	@$(clang_format) -i $(cpp_files)
	@sdk/setup.sh go && git ls-files -z '*.go' | xargs -0 "$${BACKTAB_TOOLCHAIN:-.toolchain}/go/bin/gofmt" -w

clean:
	@rm -rf build shim/dist shim/src/generated
