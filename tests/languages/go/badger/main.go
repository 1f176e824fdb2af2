// Commits numbered keys to Badger with its default sizes, and checks them after each start.
package main

import (
	"bytes"
	"fmt"
	"os"
	"path"

	"github.com/dgraph-io/badger"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func key(i int) []byte   { return fmt.Appendf(nil, "%04d", i) }
func value(i int) []byte { return bytes.Repeat(key(i), 1+i%3*300) }

func verify(db *badger.DB) (count int) {
	transaction := db.NewTransaction(false)
	defer transaction.Discard()
	keys := transaction.NewIterator(badger.IteratorOptions{})
	defer keys.Close()
	for keys.Rewind(); keys.Valid(); keys.Next() {
		stored, err := keys.Item().ValueCopy(nil)
		check(err)
		if !bytes.Equal(keys.Item().Key(), key(count)) || !bytes.Equal(stored, value(count)) {
			panic(fmt.Sprint("key ", count, " is wrong"))
		}
		count++
	}
	return count
}

// Badger refuses to open after a crash that leaves one of its logs without a size.
func removeEmptyLogs() {
	entries, err := os.ReadDir("/")
	check(err)
	for _, entry := range entries {
		if kind := path.Ext(entry.Name()); kind == ".mem" || kind == ".vlog" {
			if info, _ := entry.Info(); info.Size() == 0 {
				check(os.Remove(entry.Name()))
			}
		}
	}
}

func main() {
	removeEmptyLogs()
	// The longest values go to the value log.
	options := badger.DefaultOptions("/").WithSyncWrites(true).WithValueThreshold(2000)
	for count := 0; count < 20; {
		db, err := badger.Open(options.WithLoggingLevel(badger.WARNING))
		check(err)
		count = verify(db)
		fmt.Println("has", count)
		for range 10 {
			check(db.Update(func(t *badger.Txn) error { return t.Set(key(count), value(count)) }))
			count++
			fmt.Println("has", count)
		}
		check(db.Close())
	}
	fmt.Println("done")
}
