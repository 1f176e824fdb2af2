// Prints a line for each kind of work: its name, its best time in milliseconds, and a checksum.
package main

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

func words() int {
	counts := map[string]int{}
	for i := range 100_000 {
		counts[strconv.Itoa(i*i%40_009)]++
	}
	text, _ := json.Marshal(slices.Sorted(maps.Keys(counts)))
	var packed bytes.Buffer
	writer, _ := flate.NewWriter(&packed, flate.DefaultCompression)
	writer.Write(text)
	writer.Close()
	return packed.Len()
}

// These two have the most preemption points for their work.
func fibonacci(n int) int {
	if n < 2 {
		return n
	}
	return fibonacci(n-1) + fibonacci(n-2)
}

func loop() (sum int) {
	for i := range 20_000_000 {
		sum += i ^ sum>>3
	}
	return sum
}

func channel() (sum int) {
	numbers := make(chan *[8]int)
	go func() {
		for i := range 100_000 {
			numbers <- &[8]int{i}
		}
		close(numbers)
	}()
	for each := range numbers {
		sum += each[0]
	}
	return sum
}

func measure(name string, work func() int) {
	best, checksum := time.Hour, 0
	for range 10 {
		start := time.Now()
		checksum = work()
		best = min(best, time.Since(start))
	}
	fmt.Printf("%s\t%.1f\t%d\n", name, best.Seconds()*1000, checksum)
}

func main() {
	measure("count, sort and compress words", words)
	measure("recursive calls", func() int { return fibonacci(32) })
	measure("a tight loop", loop)
	measure("allocate and send on a channel", channel)
}
