// Makes the calls whose arguments are translated, and prints the same on Linux and in backtab.
// With the argument "limits", it prints what must differ.
package main

import (
	"fmt"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const large = 5<<30 + 4096 // its lower half is a valid size too

var show = fmt.Println

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func failure[T any](_ T, err error) error { return err }

//go:uintptrescapes
func raw(number uintptr, a ...uintptr) string {
	a = append(a, 0, 0, 0, 0, 0, 0)
	result, _, errno := unix.Syscall6(number, a[0], a[1], a[2], a[3], a[4], a[5])
	if errno != 0 {
		return unix.ErrnoName(errno)
	}
	return fmt.Sprint(result)
}

func create(name string) int { return must(unix.Open(name, unix.O_RDWR|unix.O_CREAT, 0o600)) }

func main() {
	if len(os.Args) > 1 && os.Args[1] != "limits" {
		child(os.Args[1])
		return
	}
	directory := must(os.MkdirTemp("", ""))
	defer os.RemoveAll(directory)
	check(os.Chdir(directory))
	parts := []func(){files, vectors, locks, mappings, waiting, resources, children, rights, datagrams, libraries, web}
	if len(os.Args) > 1 {
		parts = []func(){amd64, limits}
	}
	for _, part := range parts {
		part()
	}
	show("done")
}

// These differ between processors, so this machine is no reference.
func amd64() {
	_, second, _ := unix.Syscall6(unix.SYS_GETPID, 1, 2, large, 4, 5, 6)
	_, unchecked := unix.RawSyscallNoError(unix.SYS_GETPID, 1, 2, 3)
	_, failed, _ := syscall.Syscall(unix.SYS_CLOSE, 999, 2, 3)
	show("second results", second == large, unchecked, failed)
	timeout := syscall.Timeval{Usec: 1000}
	must(syscall.Select(0, nil, nil, nil, &timeout))
	show("time left", timeout)
}

func limits() {
	file, socket := create("limits"), must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	var room [64]uint64
	show("untranslated", raw(unix.SYS_SIGALTSTACK), raw(unix.SYS_MSGCTL), raw(1<<32+unix.SYS_GETPID),
		raw(unix.SYS_IOCTL, uintptr(socket), unix.SIOCGIFCONF, uintptr(unsafe.Pointer(&room))),
		raw(unix.SYS_FCNTL, uintptr(file), 12), raw(unix.SYS_PRCTL, unix.PR_SET_MM), raw(unix.SYS_SHMCTL, 0, 3),
		raw(unix.SYS_SETSOCKOPT, uintptr(socket), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER))
	show("anonymous", failure(unix.Mmap(-1, 0, large, unix.PROT_READ, unix.MAP_PRIVATE|unix.MAP_ANON)))
	view := must(unix.Mmap(file, 0, large, unix.PROT_READ, unix.MAP_SHARED))
	show("growth", unix.Ftruncate(file, 1<<30+1), unix.Fallocate(file, 0, 1<<30, 1), failure(unix.Pwrite(file, []byte{1}, 1<<30)))
	show("unmapped", unix.Munmap(view), unix.Ftruncate(file, 1<<30+1))
	show("large file", failure(unix.Mmap(file, 0, large, unix.PROT_READ, unix.MAP_SHARED)))
	names()
}
