// The heap's pages. WebAssembly can neither protect memory nor give it back, so reserving is all.

package runtime

import (
	"internal/runtime/syscall/linux"
	"unsafe"
)

//go:nosplit
func mmap(_ unsafe.Pointer, size uintptr, _, _, _ int32, _ uint32) (unsafe.Pointer, int) {
	const zeroed = 1
	if size = alignUp(size, 4096); size < 1<<32 {
		if pages := linux.Kernel(linux.K_heap_map, size, zeroed, 0, 0, 0, 0); pages > 0 {
			return unsafe.Pointer(uintptr(pages)), 0
		}
	}
	return nil, _ENOMEM
}

//go:nosplit
func munmap(pages unsafe.Pointer, size uintptr) {
	if size > 0 {
		linux.Kernel(linux.K_heap_unmap, uintptr(pages), alignUp(size, 4096), 0, 0, 0, 0)
	}
}

// The runtime's hints are addresses of 64 bits, or need not be kept.
func sysReserveOS(hint unsafe.Pointer, size uintptr, name string) unsafe.Pointer {
	if hint != nil {
		return nil
	}
	return sysAllocOS(size, name)
}

func mincore(unsafe.Pointer, uintptr, *byte) int32 { return -_ENOMEM }
func needZeroAfterSysUnusedOS() bool               { return true }
func madvise(unsafe.Pointer, uintptr, int32) int32 { return 0 }
func sysMapOS(unsafe.Pointer, uintptr, string)     {}
func sysUsedOS(unsafe.Pointer, uintptr)            {}
func sysUnusedOS(unsafe.Pointer, uintptr)          {}
func sysFaultOS(unsafe.Pointer, uintptr)           {}

//go:nosplit
func setVMAName(unsafe.Pointer, uintptr, string) {}
