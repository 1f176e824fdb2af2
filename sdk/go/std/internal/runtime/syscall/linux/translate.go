// Translates calls as calls.go describes them. This code has no processor, so it must not allocate
// or store pointers. It runs on the thread's signal stack, which has 32 KiB and does not move.

package linux

import "unsafe"

const (
	eBADF, eNOMEM, eFAULT, eINVAL, eNOSYS, eOVERFLOW, eMSGSIZE, eNOBUFS = 9, 12, 14, 22, 38, 75, 90, 105

	pageSize, largestWord, longestTransfer, mostSegments = 4096, 1<<32 - 1, 1<<31 - pageSize, 1024
)

// Translate makes a call of 64-bit RISC-V Linux, and returns a result, a negative errno or Restart.
func Translate(number, a, b, c, d, e, f uintptr) (result int) {
	if number >= uintptr(len(calls)) || calls[number].number == 0 {
		return -eNOSYS
	}
	call := &calls[number]
	if (call.number == K_read || call.number == K_write || call.number == K_epoll_pwait) && b|c|e|f <= longestTransfer {
		return Kernel(uintptr(call.number), a, b, c, d, e, f)
	}
	t := translation{number: uintptr(call.number)}
	if call.arguments == "*" {
		result = t.special(number, a, b, c, d, e, f)
	} else {
		result = t.call(call.arguments, a, b, c, d, e, f)
	}
	t.release()
	WantsDelivery = t.wantsDelivery
	return result
}

type translation struct {
	number        uintptr
	errno         int
	wantsDelivery bool
	next, end     uintptr // the free part of space, or of the last block
	space         [48]uint64
}

func (t *translation) call(kinds string, wide ...uintptr) int {
	var narrow, results [6]uintptr
	from, to := 0, 0
	for i := range len(kinds) {
		value := wide[from]
		switch kind := kinds[i]; {
		case kind == '0' || kind == '1':
			value, from = uintptr(kind-'0'), from-1
		case kind == '_':
			from++
			continue
		case kind == 'o':
			narrow[to], value, to = value, value>>32, to+1
		case kind == 'i' || value == 0:
		case kind == 'p' || kind == 'n' && int(value) < 0:
			value = min(value, largestWord)
		case kind == 'n':
			value = min(value, longestTransfer)
		case kind == 't' || kind == 'u':
			// The kernel takes the upper half of the nanoseconds for padding.
			if size := 16 * uintptr(kind-'s'); t.has(value, size) {
				t.require(*at[uint32](value + 12)|*at[uint32](value + size - 4) == 0, eINVAL)
			}
		case kind == 'v':
			t.require(wide[from+1] <= mostSegments, eINVAL)
			value = t.narrowLongs(value, 2*wide[from+1])
		case kind == 's':
			count := uintptr(1)
			for t.has(value, 8*count) && *at[uintptr](value + 8*count - 8) != 0 {
				count++
			}
			value = t.narrowLongs(value, count)
		case t.has(value, structures[kind].size):
			if value = t.allocate(structures[kind].size); structures[kind].isResult {
				results[i] = value
			} else {
				convert(structures[kind].fields, wide[from], value, false)
			}
		}
		narrow[to], from, to = value, from+1, to+1
	}
	if t.errno != 0 {
		return -t.errno
	}
	result := Kernel(t.number, narrow[0], narrow[1], narrow[2], narrow[3], narrow[4], narrow[5])
	t.wantsDelivery = WantsDelivery
	for i, address := range &results {
		if address != 0 && result >= 0 {
			convert(structures[kinds[i]].fields, wide[i], address, true)
		}
	}
	return result
}

func convert(fields string, wide, narrow uintptr, widens bool) {
	count := 0
	for i := range len(fields) {
		if fields[i] <= '9' {
			count = 10*count + int(fields[i]-'0')
			continue
		}
		for count = max(count, 1); count > 0; count, wide, narrow = count-1, wide+4, narrow+4 {
			switch field := fields[i]; {
			case field == 'x':
				narrow -= 4
			case field == 'w' && widens:
				*at[uint32](wide) = *at[uint32](narrow)
			case field == 'w':
				*at[uint32](narrow) = *at[uint32](wide)
			case field == 'l' && widens:
				*at[int](wide), wide = int(*at[int32](narrow)), wide+4
			case field == 'l':
				*at[int32](narrow), wide = int32(max(-1<<31, min(*at[int](wide), 1<<31-1))), wide+4
			case widens:
				*at[uint](wide), wide = uint(*at[uint32](narrow)), wide+4
			default:
				*at[uint32](narrow), wide = uint32(min(*at[uint](wide), largestWord)), wide+4
			}
		}
	}
}

func (t *translation) narrowLongs(wide, count uintptr) (narrow uintptr) {
	if t.has(wide, 8*count) {
		narrow = t.allocate(4 * count)
	}
	for i := uintptr(0); i < count && t.errno == 0; i++ {
		*at[uint32](narrow + 4*i) = uint32(min(*at[uint](wide + 8*i), largestWord))
	}
	return narrow
}

// require makes the call fail unless the condition holds, and says whether it can still succeed.
func (t *translation) require(condition bool, errno int) bool {
	if !condition && t.errno == 0 {
		t.errno = errno
	}
	return t.errno == 0
}

// has requires a range to be in memory.
func (t *translation) has(address, size uintptr) bool {
	end := uintptr(memoryPages()) << 16
	return t.require(size == 0 || address >= pageSize && address < end && size <= end-address, eFAULT)
}

func memoryPages() uint32

func at[T any](address uintptr) *T  { return (*T)(unsafe.Pointer(address)) }
func addressOf[T any](p *T) uintptr { return uintptr(unsafe.Pointer(p)) }

// Pages for large arguments. The list is global, because a child of vfork leaves its blocks behind
// in execve. Its parent has the same stack, and so releases them as its own.
type block struct{ next, size, owner uintptr }

var blocks uintptr

// allocate returns zeroed memory for the rest of the call. It can fail only once t.space is used up.
func (t *translation) allocate(size uintptr) uintptr {
	if t.next == 0 {
		t.next, t.end = addressOf(&t.space), addressOf(&t.space)+unsafe.Sizeof(t.space)
	}
	if size = (size + 7) &^ 7; size > t.end-t.next {
		const zeroed = 1
		length := size&^(pageSize-1) + 2*pageSize
		pages := uintptr(Kernel(K_heap_map, length, zeroed, 0, 0, 0, 0))
		if int(pages) <= 0 {
			t.errno = eNOMEM
			return 0
		}
		*at[block](pages), blocks = block{blocks, length, addressOf(t)}, pages
		t.next, t.end = pages+unsafe.Sizeof(block{}), pages+length
	}
	t.next += size
	return t.next - size
}

func (t *translation) release() {
	for link := &blocks; *link != 0; {
		if b := at[block](*link); b.owner == addressOf(t) {
			*link, link = b.next, &blocks // other threads may change the list during the call
			Kernel(K_heap_unmap, addressOf(b), b.size, 0, 0, 0, 0)
		} else {
			link = &b.next
		}
	}
}
