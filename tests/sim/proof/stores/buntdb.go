package main

import "github.com/tidwall/buntdb"

type buntStore struct{ *buntdb.DB }

func openBunt(directory string) store {
	db := must(buntdb.Open(directory + "/db"))
	check(db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always, AutoShrinkDisabled: true}))
	return buntStore{db}
}

func (db buntStore) last() (n int) {
	tx := must(db.Begin(false))
	defer tx.Rollback()
	check(tx.Descend("", func(key, _ string) bool { n = number([]byte(key)); return false }))
	return n
}

func (db buntStore) get(n int) []byte {
	tx := must(db.Begin(false))
	defer tx.Rollback()
	return []byte(must(tx.Get(string(key(n)))))
}

func (db buntStore) put(n int) error {
	return db.Update(func(tx *buntdb.Tx) error {
		_, _, err := tx.Set(string(key(n)), string(value(n)), nil)
		return err
	})
}

func (db buntStore) compact(first int) error {
	tx := must(db.Begin(true))
	for n := range first {
		if _, err := tx.Delete(string(key(n))); err != buntdb.ErrNotFound {
			check(err)
		}
	}
	check(tx.Commit())
	return db.Shrink()
}
