// A web server that counts its visits in a file. With a URL, it is the client.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	if len(os.Args) > 1 {
		must(io.Copy(os.Stdout, must(http.Get(os.Args[1])).Body))
		return
	}
	visits := must(os.OpenFile("/visits", os.O_CREATE|os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0o644))
	http.HandleFunc("/", func(response http.ResponseWriter, _ *http.Request) {
		must(visits.WriteString("."))
		fmt.Fprintln(response, "visit", must(visits.Stat()).Size())
	})
	listener := must(net.Listen("tcp", ":80"))
	fmt.Println("listening")
	log.Fatal(http.Serve(listener, nil))
}
