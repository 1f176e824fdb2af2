// Writes from two goroutines, cuts the store's power, and reads the value back.
package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"
)

func request(format string, args ...any) {
	line := fmt.Appendf(nil, format+"\n", args...)
	if err := os.WriteFile("/dev/antithesis/backtab", line, 0); err != nil {
		panic(err)
	}
}

func ask(line string) (reply string, ok bool) {
	store, err := net.Dial("tcp", "store:7000")
	if err != nil {
		return "", false
	}
	defer store.Close()
	store.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(store, line)
	all, _ := io.ReadAll(store)
	return strings.CutSuffix(string(all), "\n")
}

func put(client int, value string) {
	request("invoke %d put color %q", client, value)
	if _, ok := ask(value); ok {
		request("ok %d", client)
	} else {
		request("unknown %d", client)
	}
}

func main() {
	done := make(chan bool)
	go func() { put(2, "blue"); close(done) }()
	put(1, "red")
	<-done

	request("power-off store")
	request("start store")

	request("invoke 1 get color")
	for ; ; time.Sleep(time.Second) {
		if value, ok := ask(""); ok {
			request("ok 1 %s", value)
			return
		}
	}
}
