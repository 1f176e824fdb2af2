// Databases such as bbolt map many GiB of a small file, so that it can grow in place. Such a mapping
// gets fewer addresses, and the kernel keeps the file from growing beyond them.

package linux

const longestWindow, shortestWindow = 1 << 30, 64 << 20

// The shortened mappings. A free entry has no size.
var windows [1 << 32 / shortestWindow]struct{ address, size uintptr }

func (t *translation) mmap(hint, length, protection, flags, file, offset uintptr) int {
	const shared, fixedOrAnonymous = 1, 0x100030
	t.require(offset%pageSize == 0, eINVAL)
	t.require(offset/pageSize <= largestWord, eOVERFLOW)
	result := t.call("ppiiii", hint, length, protection, flags, file, offset/pageSize)
	if result != -eNOMEM || length <= longestWindow || flags&(shared|fixedOrAnonymous) != shared {
		return result
	}
	for length = 2 * longestWindow; result == -eNOMEM && length > shortestWindow; {
		length /= 2
		result = t.call("0piiii", length, protection, flags, file, offset/pageSize)
	}
	if result < 0 {
		return result
	}
	if t.number = K_limit_mapped_file; t.call("io", file, offset+length) == 0 {
		for i := range windows {
			if windows[i].size == 0 {
				windows[i].address, windows[i].size = uintptr(result), length
				return result
			}
		}
	}
	t.number = K_munmap
	t.call("pp", uintptr(result), length)
	return -eNOMEM
}

// mappedPart cuts a range at the end of the window that it begins in. For munmap, it shrinks the window.
func (t *translation) mappedPart(address, length uintptr) uintptr {
	for i := range windows {
		if w := &windows[i]; address-w.address < w.size && address%pageSize == 0 {
			rest := w.address + w.size - address
			length = (min(length, rest) + pageSize - 1) &^ (pageSize - 1)
			if t.number == K_munmap && length == rest {
				w.size -= length
			} else if t.number == K_munmap && address == w.address {
				w.address, w.size = address+length, w.size-length
			} else {
				t.require(t.number != K_munmap || length == 0, eNOMEM) // It cannot have a hole.
			}
			break
		}
	}
	return length
}
