// Each check hangs or crashes if the runtime lacks what it names.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Runs each of `busy` until this goroutine has slept and collected garbage beside them.
func beside(busy ...func(stop *atomic.Bool)) {
	var stop atomic.Bool
	var all sync.WaitGroup
	for _, each := range busy {
		all.Go(func() { each(&stop) })
	}
	for range 3 {
		time.Sleep(time.Millisecond)
		runtime.GC()
		for range 5000 {
			garbage = &cell{value: -1}
		}
	}
	stop.Store(true)
	all.Wait()
}

type cell struct {
	next  *cell
	value int
}

var garbage *cell

//go:noinline
func ring() *cell {
	first := &cell{value: 7}
	first.next = &cell{first, 7}
	return first
}

// Only a register points to the ring.
func loopWithoutCalls(stop *atomic.Bool) {
	for at := ring(); !stop.Load(); {
		for range 1 << 20 {
			if at = at.next; at.value != 7 {
				panic("collected")
			}
		}
	}
}

func callsWithoutLoop(stop *atomic.Bool, depth int) {
	if depth > 0 && !stop.Load() {
		callsWithoutLoop(stop, depth-1)
		callsWithoutLoop(stop, depth-1)
	}
}

func recurse(depth int) int {
	if depth == 0 {
		return 0
	}
	return recurse(depth-1) + 1
}

func largeFrames(depth int) int {
	var frame [500]int
	if frame[depth%500] = 1; depth == 0 {
		return 0
	}
	return largeFrames(depth-1) + frame[depth%500]
}

func checks() {
	beside(loopWithoutCalls, loopWithoutCalls)
	beside(func(stop *atomic.Bool) { callsWithoutLoop(stop, 100) })
	fmt.Println("recursion:", recurse(300_000), largeFrames(5000))

	var ends [2]int
	must(0, syscall.Pipe(ends[:]))
	var readers sync.WaitGroup
	for range 20 {
		readers.Go(func() {
			runtime.LockOSThread() // So the thread ends with the goroutine.
			must(syscall.Read(ends[0], make([]byte, 1)))
		})
	}
	beside()
	must(syscall.Write(ends[1], make([]byte, 20)))
	readers.Wait()

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	must(0, syscall.Kill(os.Getpid(), syscall.SIGUSR1))
	fmt.Println(<-signals)

	defer func() { fmt.Println(recover()) }()
	garbage.next.value++
}

func main() {
	switch os.Args[1] {
	case "checks":
		checks()
	case "idle":
		signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
		fmt.Print("idle")
		time.Sleep(must(time.ParseDuration(os.Args[2])))
	case "deadlock":
		select {}
	case "quit", "term":
		number := map[string]syscall.Signal{"quit": syscall.SIGQUIT, "term": syscall.SIGTERM}
		go syscall.Kill(os.Getpid(), number[os.Args[1]])
		for {
		}
	}
}
