package main

import (
	"bytes"

	"go.etcd.io/bbolt"
)

type boltStore struct{ *bbolt.DB }

func newBolt(file string) boltStore {
	// By default, the size of a page is that of the machine.
	return boltStore{must(bbolt.Open(file, 0o600, &bbolt.Options{PageSize: 4096}))}
}

func openBolt(directory string) store { return newBolt(directory + "/db") }

func (db boltStore) read(find func(*bbolt.Bucket) []byte) []byte {
	tx := must(db.Begin(false))
	defer tx.Rollback()
	if bucket := tx.Bucket([]byte("entries")); bucket != nil {
		return bytes.Clone(find(bucket))
	}
	return nil
}

func (db boltStore) write(change func(*bbolt.Bucket)) error {
	tx := must(db.Begin(true))
	change(must(tx.CreateBucketIfNotExists([]byte("entries"))))
	return tx.Commit()
}

func (db boltStore) last() int {
	return number(db.read(func(b *bbolt.Bucket) []byte { last, _ := b.Cursor().Last(); return last }))
}

func (db boltStore) get(n int) []byte {
	return db.read(func(b *bbolt.Bucket) []byte { return b.Get(key(n)) })
}

func (db boltStore) put(n int) error {
	return db.write(func(b *bbolt.Bucket) { check(b.Put(key(n), value(n))) })
}

func (db boltStore) compact(first int) error { return db.DeleteRange(0, uint64(first-1)) }

func (db boltStore) DeleteRange(first, last uint64) error {
	return db.write(func(b *bbolt.Bucket) {
		for n := first; n <= last; n++ {
			check(b.Delete(key(int(n))))
		}
	})
}
