// `stores NAME DIRECTORY COUNT` commits numbered entries to a store, with its safest settings.
// It prints `found N` when it has opened and checked the store, and each number that is committed.
package main

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
)

// The store is compacted and reopened after this many entries, and keeps at least as many.
const batch = 10

type store interface {
	// The number of the newest entry, or 0.
	last() int
	get(n int) []byte
	put(n int) error
	// Removes the entries before first, and frees their space.
	compact(first int) error
	Close() error
}

var stores = map[string]func(directory string) store{
	"badger": openBadger, "bbolt": openBolt, "buntdb": openBunt,
	"goleveldb": openLevel, "hashicorp": openRaft, "wal": openWal,
}

// Any error ends the program, as the state of the store is then unknown.
func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func key(n int) []byte      { return fmt.Appendf(nil, "%04d", n) }
func value(n int) []byte    { return bytes.Repeat(key(n), 10+n%3*300) }
func number(key []byte) int { return must(strconv.Atoi("0" + string(key))) }

func main() {
	open, directory, count := stores[os.Args[1]], os.Args[2], must(strconv.Atoi(os.Args[3]))
	for {
		db := open(directory)
		found := db.last()
		for n := max(1, found-batch+1); n <= found; n++ {
			if !bytes.Equal(db.get(n), value(n)) {
				check(fmt.Errorf("entry %d is missing or damaged", n))
			}
		}
		fmt.Println("found", found)
		if found >= count {
			fmt.Println("done")
			return
		}
		for n := found + 1; n <= found+batch; n++ {
			check(db.put(n))
			fmt.Println(n)
			if n > batch && n%batch == batch/2 {
				check(db.compact(n - batch))
			}
		}
		check(db.Close())
	}
}
