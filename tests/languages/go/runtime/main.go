// Each check hangs or crashes if the runtime lacks what it names.
package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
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
	return &cell{next: first}
}

// Only a register points to the ring. A call, even of stop.Load, would copy that to the frame.
func loopWithoutCalls(stop *atomic.Bool) {
	handle := ring()
	at := handle.next
	for handle.next = nil; !*(*bool)(unsafe.Pointer(stop)); {
		if at = at.next; at.value != 7 {
			panic("collected")
		}
	}
}

var (
	cells  [2]cell
	stores int
	stored = &cells[0]
)

// If it could stop in front of the store, a collection could begin after the write barrier's check.
func endsWithStore(stop *atomic.Bool) {
	for i := 0; !stop.Load(); i++ {
		stores = i
		stored = &cells[i&1]
	}
}

func watchStores(stop *atomic.Bool) {
	for !stop.Load() {
		if stored != &cells[stores&1] {
			panic("stopped in a write barrier")
		}
	}
}

// Go marks the blocks on both sides of the loop's start as unsafe.
func beginsWithStore(stop *atomic.Bool) {
	for cells[0].next = nil; ; cells[0].next = nil {
		if cells[1].next = nil; stop.Load() {
			return
		}
	}
}

func largeCopies(stop *atomic.Bool) {
	data := make([]byte, 32<<20)
	for count := 0; !stop.Load(); count++ {
		if copy(data, data[len(data)/2:]); count == 4000 {
			panic("a copy counts as one iteration")
		}
	}
}

//go:linkname goschedIfBusy runtime.goschedIfBusy
func goschedIfBusy()

// With this name it has no preemption points, like the loop in which one sweeper waits for another.
//
//go:noinline
//go:linkname waitInRuntime runtime.waitForOtherThread
func waitInRuntime(done *atomic.Bool) {
	for !done.Load() {
		goschedIfBusy()
	}
}

func waitForOtherThread() {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	var done atomic.Bool
	go func() {
		syscall.Nanosleep(&syscall.Timespec{Nsec: 20e6}, nil)
		done.Store(true)
	}()
	waitInRuntime(&done)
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

var levels int

func withoutFrame() {
	if levels--; levels > 0 {
		withoutFrame()
	}
	levels++
}

func recurseWithoutFrames(depth int) int {
	var closure func()
	closure = func() {
		if levels++; levels < depth {
			closure()
		} else {
			withoutFrame()
		}
	}
	closure()
	return levels
}

// Beside a busy goroutine, each turn that a recursion gave away would cost it 10 ms.
func recursionKeepsItsTurn() {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var stop atomic.Bool
	defer stop.Store(true)
	turns, start := int64(0), time.Now()
	go func() {
		for ; !stop.Load(); turns++ {
			runtime.Gosched()
		}
	}()
	if recurse(300_000); turns > 10+time.Since(start).Milliseconds()/5 {
		panic("the recursion yields")
	}
}

// The samples must come from the busy thread. The profiler also reads /proc/self/maps.
func profile() {
	// On a busy machine, the loop may not get a turn that is long enough for a sample.
	for range 50 {
		var packed bytes.Buffer
		must(0, pprof.StartCPUProfile(&packed))
		for start := time.Now(); time.Since(start) < 200*time.Millisecond; {
			beside(loopWithoutCalls)
		}
		pprof.StopCPUProfile()
		if bytes.Contains(must(io.ReadAll(must(gzip.NewReader(&packed)))), []byte("loopWithoutCalls")) {
			return
		}
	}
	panic("no samples")
}

func checks() {
	beside(loopWithoutCalls, loopWithoutCalls)
	beside(endsWithStore, watchStores, beginsWithStore)
	beside(largeCopies)
	waitForOtherThread()
	beside(func(stop *atomic.Bool) { callsWithoutLoop(stop, 100) })
	fmt.Println("recursion:", recurseWithoutFrames(100_000), recurse(300_000), largeFrames(5000))
	recursionKeepsItsTurn()
	profile()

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
	case "overflow":
		debug.SetMaxStack(1 << 20)
		recurseWithoutFrames(1 << 30)
	case "threads":
		debug.SetTraceback("none")
		for locked := make(chan bool); ; <-locked {
			go func() {
				runtime.LockOSThread()
				locked <- true
				select {}
			}()
		}
	case "deadlock":
		select {}
	case "quit", "term":
		number := map[string]syscall.Signal{"quit": syscall.SIGQUIT, "term": syscall.SIGTERM}
		go syscall.Kill(os.Getpid(), number[os.Args[1]])
		for {
		}
	}
}
