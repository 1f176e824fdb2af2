// The calls that need more than a description of their arguments.

package linux

func (t *translation) special(number, a, b, c, d, e, f uintptr) int {
	switch t.number {
	case K_fcntl64:
		const getLock, waitForLock, getOwner, getLock64, getOwnerEx, group = 5, 7, 9, 12, 16, 2
		kinds := t.find(fcntlCommands, b)
		if command := uint32(b); command >= getLock && command <= waitForLock {
			b += getLock64 - getLock
		} else if command == getOwner {
			owner := at[struct{ kind, id int32 }](t.allocate(8))
			result := t.call(kinds, a, getOwnerEx, addressOf(owner))
			if owner.kind == group && owner.id == -Restart {
				return -eOVERFLOW
			} else if owner.kind == group {
				return -int(owner.id)
			}
			return result + int(owner.id)
		}
		return t.call(kinds, a, b, c)
	case K_ioctl:
		return t.call(t.find(ioctlCommands, b), a, b, c)
	case K_prctl:
		return t.call(t.find(prctlCommands, a), a, b)
	case K_shmctl:
		return t.call(t.find(shmctlCommands, b), a, b, c)
	case K_statfs64:
		return t.call("piF", a, statfsSize, b)
	case K_fstatfs64:
		return t.call("iiF", a, statfsSize, b)
	case K__llseek:
		position := t.allocate(8)
		result := t.call("iiipi", a, b>>32, b, position, c)
		return result + *at[int](position)
	case K_statx:
		const fstat, emptyPath = 80, 0x1000
		if number == fstat {
			t.require(int32(a) >= 0, eBADF)
			return t.stat(a, 0, b, emptyPath)
		}
		return t.stat(a, b, c, d)
	case K_clock_gettime64: // gettimeofday
		if b != 0 && t.has(b, 8) {
			*at[uint64](b) = 0
		}
		if a != 0 && t.require(t.call("0p", a) == 0, eFAULT) {
			*at[int](a + 8) /= 1000
		}
		return -t.errno
	case K_mmap2:
		return t.mmap(a, b, c, d, e, f)
	case K_munmap, K_mprotect, K_msync, K_madvise, K_mlock, K_mlock2, K_munlock:
		return t.call("ppi", a, t.mappedPart(a, b), c)
	case K_mremap: // a window can neither move nor change its size
		t.require(t.mappedPart(a, largestWord) == largestWord, eNOMEM)
		return t.call("pppip", a, b, c, d, e)
	case K_waitid:
		return t.wait4(int(int32(a)), b, c, d)
	case K_setsockopt, K_getsockopt:
		return t.socketOption(a, uint32(b), uint32(c), d, e)
	case K_sendmsg, K_recvmsg:
		return t.messages(a, b, 1, c, 0)
	case K_sendmmsg:
		return t.messages(a, b, min(c&largestWord, mostSegments), d, 0)
	default:
		return t.messages(a, b, c&largestWord, d, e)
	}
}

const statfsSize = 88

func (t *translation) find(known []commands, command uintptr) string {
	for _, some := range known {
		if uint32(command) >= some.first && uint32(command) <= some.last {
			return some.arguments
		}
	}
	t.errno = eNOSYS
	return ""
}

func (t *translation) stat(directory, path, status, flags uintptr) int {
	const basicFields, low = 0x7ff, largestWord
	x := at[[32]uint64](t.allocate(256))
	if result := t.call("ipiip", directory, path, flags, basicFields, addressOf(x)); result < 0 {
		return result
	}
	device := func(pair uint64) uint64 { return pair&0xfff<<8 | pair&0xfffff000<<32 | pair>>32&0xff | pair>>40<<20 }
	if t.has(status, 128) {
		*at[[16]uint64](status) = [16]uint64{
			device(x[17]), x[4], x[3]>>32 | x[2]<<32, x[2]>>32 | x[3]<<32, // inode, mode and links, user and group
			device(x[16]), 0, x[5], x[0] >> 32, x[6], // size, block size, blocks
			x[8], x[9] & low, x[14], x[15] & low, x[12], x[13] & low, // access, modification, change
		}
	}
	return -t.errno
}

func (t *translation) wait4(id int, status, options, usage uintptr) int {
	const all, process, group, exited, noWait = 0, 1, 2, 4, 1 << 24
	kind := uintptr(process)
	if id == -1 {
		kind = all
	} else if id <= 0 {
		kind, id = group, -id
	}
	t.require(options&(exited|noWait) == 0, eINVAL)
	info := at[struct{ _, _, code, id, _, value int32 }](t.allocate(128))
	result := t.call("iipiR", kind, uintptr(id), addressOf(info), options|exited, usage)
	if info.id != 0 && status != 0 {
		if !t.has(status, 4) {
			return -eFAULT
		}
		// From CLD_EXITED to CLD_CONTINUED.
		v := info.value
		*at[int32](status) = [...]int32{1: v & 0xff << 8, v, v | 0x80, v<<8 | 0x7f, v<<8 | 0x7f, 0xffff}[info.code]
	}
	return result + int(info.id)
}
