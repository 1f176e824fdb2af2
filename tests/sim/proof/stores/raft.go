package main

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"time"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// A cluster of one member, with the library's own snapshot files.
type raftStore struct {
	*raft.Raft
	state      *entries
	log, votes boltStore
}

func openRaft(directory string) store {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel, config.TrailingLogs = "only", "WARN", batch
	address, transport := raft.NewInmemTransport("only")
	snapshots := must(raft.NewFileSnapshotStore(directory, 2, os.Stderr))
	state, log, votes := &entries{}, newBolt(directory+"/log"), newBolt(directory+"/votes")
	if !must(raft.HasExistingState(log, votes, snapshots)) {
		members := raft.Configuration{Servers: []raft.Server{{ID: config.LocalID, Address: address}}}
		check(raft.BootstrapCluster(config, log, votes, snapshots, transport, members))
	}
	member := must(raft.NewRaft(config, state, log, votes, snapshots, transport))
	if len(member.GetConfiguration().Configuration().Servers) == 0 {
		check(errors.New("the cluster is bootstrapped, but has no members"))
	}
	for member.Barrier(0).Error() != nil {
		time.Sleep(time.Second)
	}
	return raftStore{member, state, log, votes}
}

func (r raftStore) last() int         { return len(*r.state) }
func (r raftStore) get(n int) []byte  { return (*r.state)[n-1] }
func (r raftStore) put(n int) error   { return r.Apply(value(n), 0).Error() }
func (r raftStore) compact(int) error { return r.Snapshot().Error() }
func (r raftStore) Close() error {
	return errors.Join(r.Shutdown().Error(), r.log.Close(), r.votes.Close())
}

// The state machine, and its snapshots.
type entries [][]byte

func (e *entries) Apply(log *raft.Log) any             { *e = append(*e, log.Data); return nil }
func (e *entries) Restore(from io.ReadCloser) error    { return json.NewDecoder(from).Decode(e) }
func (e entries) Snapshot() (raft.FSMSnapshot, error)  { return e, nil }
func (e entries) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(e) }
func (e entries) Release()                             {}

// The rest makes bbolt a raft.LogStore and a raft.StableStore, with one transaction for each call.

func (db boltStore) FirstIndex() (uint64, error) {
	first := db.read(func(b *bbolt.Bucket) []byte { first, _ := b.Cursor().First(); return first })
	return uint64(number(first)), nil
}

func (db boltStore) GetLog(index uint64, log *raft.Log) error {
	if stored := db.get(int(index)); stored != nil {
		return json.Unmarshal(stored, log)
	}
	return raft.ErrLogNotFound
}

func (db boltStore) StoreLogs(logs []*raft.Log) error {
	return db.write(func(b *bbolt.Bucket) {
		for _, log := range logs {
			check(b.Put(key(int(log.Index)), must(json.Marshal(log))))
		}
	})
}

func (db boltStore) Get(name []byte) ([]byte, error) {
	return db.read(func(b *bbolt.Bucket) []byte { return b.Get(name) }), nil
}

func (db boltStore) Set(name, value []byte) error {
	return db.write(func(b *bbolt.Bucket) { check(b.Put(name, value)) })
}

func (db boltStore) GetUint64(name []byte) (uint64, error) {
	return uint64(number(must(db.Get(name)))), nil
}

func (db boltStore) SetUint64(name []byte, n uint64) error { return db.Set(name, key(int(n))) }
func (db boltStore) LastIndex() (uint64, error)            { return uint64(db.last()), nil }
func (db boltStore) StoreLog(log *raft.Log) error          { return db.StoreLogs([]*raft.Log{log}) }
