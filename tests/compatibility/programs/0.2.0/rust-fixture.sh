# shellcheck shell=bash disable=SC2028
# needs: rust
mkdir -p crate/src
cd crate || exit
printf '[package]\nname = "fixture"\nversion = "1.0.0"\nedition = "2021"\n' >Cargo.toml
echo '#[test] fn reads() { assert_eq!(std::fs::read("data/word").unwrap(), b"found\n"); }' >src/lib.rs
echo found >../word
../backtab cargo test --offline --lib --sim --seeds 1 --file /data/word="$PWD/../word" >&2
