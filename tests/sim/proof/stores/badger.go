package main

import "github.com/dgraph-io/badger"

type badgerStore struct{ *badger.DB }

func openBadger(directory string) store {
	options := badger.DefaultOptions(directory).WithSyncWrites(true).WithLoggingLevel(badger.WARNING)
	// The files are small, and the longest values go to the value log.
	options = options.WithMemTableSize(1 << 20).WithValueLogFileSize(1 << 20).WithValueThreshold(2000)
	return badgerStore{must(badger.Open(options.WithBlockCacheSize(1 << 20)))}
}

func (db badgerStore) last() int {
	tx := db.NewTransaction(false)
	defer tx.Discard()
	keys := tx.NewIterator(badger.IteratorOptions{Reverse: true})
	defer keys.Close()
	if keys.Rewind(); !keys.Valid() {
		return 0
	}
	return number(keys.Item().Key())
}

func (db badgerStore) get(n int) []byte {
	tx := db.NewTransaction(false)
	defer tx.Discard()
	return must(must(tx.Get(key(n))).ValueCopy(nil))
}

func (db badgerStore) put(n int) error {
	return db.Update(func(tx *badger.Txn) error { return tx.Set(key(n), value(n)) })
}

func (db badgerStore) compact(first int) error {
	tx := db.NewTransaction(true)
	for n := range first {
		check(tx.Delete(key(n)))
	}
	check(tx.Commit())
	return db.Flatten(1)
}
