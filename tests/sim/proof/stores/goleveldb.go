package main

import (
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"
)

type levelStore struct{ *leveldb.DB }

var synced = &opt.WriteOptions{Sync: true}

func openLevel(directory string) store {
	return levelStore{must(leveldb.OpenFile(directory, &opt.Options{WriteBuffer: 8192}))}
}

func (db levelStore) last() int {
	keys := db.NewIterator(nil, nil)
	defer keys.Release()
	keys.Last()
	check(keys.Error())
	return number(keys.Key())
}

func (db levelStore) get(n int) []byte { return must(db.Get(key(n), nil)) }
func (db levelStore) put(n int) error  { return db.Put(key(n), value(n), synced) }

func (db levelStore) compact(first int) error {
	var removals leveldb.Batch
	for n := range first {
		removals.Delete(key(n))
	}
	check(db.Write(&removals, synced))
	return db.CompactRange(util.Range{})
}
