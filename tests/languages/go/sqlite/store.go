//go:build cgo

// Uses what the driver's own tests leave out. Like many projects, it has that behind the tag cgo.
package main

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"

	"github.com/mattn/go-sqlite3"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// The function queries its own connection, while its stack grows and the collector runs.
func addDepth(connection *sqlite3.SQLiteConn) error {
	return connection.RegisterFunc("depth", func(n int64) (int64, error) {
		if n == 0 {
			runtime.GC()
			return 0, nil
		}
		row := []driver.Value{n - 1}
		rows := must(connection.Query("SELECT depth(?) + 1", row))
		defer rows.Close()
		err := rows.Next(row)
		return row[0].(int64), err
	}, false)
}

func main() {
	folder := must(os.MkdirTemp("", ""))
	defer os.RemoveAll(folder)
	sql.Register("hooked", &sqlite3.SQLiteDriver{ConnectHook: addDepth})
	db := must(sql.Open("hooked", folder+"/db?_journal_mode=WAL&_busy_timeout=600000"))
	defer db.Close()
	must(db.Exec("CREATE TABLE t (n UNIQUE)"))
	var writers sync.WaitGroup
	for n := range 5 {
		writers.Go(func() { must(db.Exec("INSERT INTO t VALUES (depth(?))", 10*n)) })
	}
	writers.Wait()
	_, err := db.Exec("INSERT INTO t VALUES (0)")
	failure, _ := errors.AsType[sqlite3.Error](err)
	must(db.Exec("CREATE TABLE words (w TEXT UNIQUE); INSERT INTO words VALUES ('ab'), ('b'), (?)", []byte("ac")))
	var summary string
	err = db.QueryRow(`SELECT format('%d %s keys=%d like=%d glob=%d', sum(n), journal_mode, foreign_keys,
			(SELECT count(*) FROM words WHERE w LIKE 'A%'), (SELECT count(*) FROM words WHERE w GLOB 'a*'))
		FROM t, pragma_journal_mode, pragma_foreign_keys`).Scan(&summary)
	fmt.Println(must(summary, err), failure.ExtendedCode == sqlite3.ErrConstraintUnique)
}
