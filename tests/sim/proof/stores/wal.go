package main

import "github.com/tidwall/wal"

type walStore struct{ *wal.Log }

func openWal(directory string) store {
	return walStore{must(wal.Open(directory, &wal.Options{SegmentSize: 8192}))}
}

func (log walStore) last() int               { return int(must(log.LastIndex())) }
func (log walStore) get(n int) []byte        { return must(log.Read(uint64(n))) }
func (log walStore) put(n int) error         { return log.Write(uint64(n), value(n)) }
func (log walStore) compact(first int) error { return log.TruncateFront(uint64(first)) }
