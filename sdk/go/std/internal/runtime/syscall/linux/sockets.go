// Socket options, and messages with their control messages.

package linux

import "unsafe"

const ipLevel, socketLevel, ipv6Level = 0, 1, 41

// The options that are not named here have one layout, or the kernel refuses them unread.
func (t *translation) socketOption(socket uintptr, level, name uint32, value, size uintptr) int {
	const attachFilter, attachPortFilter, joinGroup, leaveGroup, sourceFilter = 26, 51, 42, 45, 48
	kinds := "iiipp"
	if level == socketLevel {
		// A message could not tell which of a timestamp's two numbers the program has used.
		isNewTimestamp := name >= timeOptions[2][1] && name <= timeOptions[4][1]
		t.require(name != attachFilter && name != attachPortFilter && !isNewTimestamp, eNOSYS)
		name = renumber(name, 0)
	} else if (level == ipLevel || level == ipv6Level) && name >= joinGroup && name <= sourceFilter {
		if kinds = "iiiHi"; name == joinGroup || name == leaveGroup {
			kinds = "iiiGi"
		}
		t.require(t.number == K_setsockopt && name != sourceFilter, eNOSYS)
		t.require(size >= structures[kinds[3]].size, eINVAL)
		size -= 4
	}
	return t.call(kinds, socket, uintptr(level), uintptr(name), value, size)
}

// renumber looks for an option in one column of timeOptions, and returns the other.
func renumber(name uint32, column int) uint32 {
	for _, pair := range &timeOptions {
		if pair[column] == name {
			return pair[1-column]
		}
	}
	return name
}

// A struct mmsghdr, which is a msghdr and a size, and a struct cmsghdr.
type (
	message[long uint32 | uintptr] struct {
		name                                         long
		nameSize                                     uint32
		segments, segmentCount, control, controlSize long
		flags                                        uint32
		_                                            [0]long
		size                                         uint32
	}
	controlHeader[long uint32 | uintptr] struct {
		size        long
		level, kind uint32
	}
)

func (t *translation) messages(socket, address, count, flags, timeout uintptr) (result int) {
	const largestControl = 128 << 10
	sends, isBatch := t.number == K_sendmsg || t.number == K_sendmmsg, t.number != K_sendmsg && t.number != K_recvmsg
	if !t.has(address, 56*count) || isBatch && !t.has(address, 64*count) {
		return -eFAULT
	}
	copies := t.allocate(32 * count)
	for i := uintptr(0); i < count && t.errno == 0; i++ {
		wide, narrow := at[message[uintptr]](address+64*i), at[message[uint32]](copies+32*i)
		convert("pwx2p", addressOf(wide), addressOf(narrow), false)
		t.require(wide.segmentCount <= mostSegments, eMSGSIZE)
		t.require(wide.controlSize <= largestControl || !sends, eNOBUFS)
		narrow.segments = uint32(t.narrowLongs(wide.segments, 2*wide.segmentCount))
		if room := min(wide.controlSize, largestControl); (sends || wide.control != 0) && t.has(wide.control, room) {
			if narrow.control, narrow.controlSize = uint32(t.allocate(room)), uint32(room); sends {
				t.narrowControl(wide, narrow)
			}
		}
		if t.errno != 0 && i > 0 {
			count, t.errno = i, 0 // a batch ends before a bad message
		}
	}
	if isBatch {
		result = t.call("ipiit", socket, copies, count, flags, timeout)
		count = uintptr(result)
	} else {
		result = t.call("ipi", socket, copies, flags)
	}
	for i := uintptr(0); i < count && result >= 0; i++ {
		wide, narrow := at[message[uintptr]](address+64*i), at[message[uint32]](copies+32*i)
		if isBatch {
			wide.size = narrow.size
		}
		if !sends {
			wide.nameSize, wide.flags = narrow.nameSize, narrow.flags
			widenControl(wide, narrow)
		}
	}
	return result
}

func (t *translation) narrowControl(wide *message[uintptr], narrow *message[uint32]) {
	narrow.controlSize = 0
	for done := uintptr(0); done+16 <= wide.controlSize; {
		from, to := at[controlHeader[uintptr]](wide.control+done), uintptr(narrow.control+narrow.controlSize)
		if !t.require(from.size >= 16 && from.size <= wide.controlSize-done, eINVAL) {
			return
		}
		*at[controlHeader[uint32]](to) = controlHeader[uint32]{uint32(from.size - 4), from.level, from.kind}
		move(to+12, addressOf(from)+16, from.size-16)
		done, narrow.controlSize = done+(from.size+7)&^7, narrow.controlSize+uint32(from.size-4+3)&^3
	}
}

// Control messages grow, so they may be cut although the kernel had room for them.
func widenControl(wide *message[uintptr], narrow *message[uint32]) {
	const rights, truncated = 1, 8
	used := uintptr(0)
	for done := uint32(0); done < narrow.controlSize; {
		from, room := at[controlHeader[uint32]](uintptr(narrow.control+done)), wide.controlSize-used
		data, size := addressOf(from)+12, uintptr(from.size-12)
		kept, fits := min(size, max(room, 16)-16), room >= 16
		if from.level == socketLevel && from.kind == rights {
			kept, fits = kept&^3, kept >= 4
			for lost := kept; lost < size; lost += 4 {
				Kernel(K_close, uintptr(*at[uint32](data + lost)), 0, 0, 0, 0, 0)
			}
		} else if from.level == socketLevel {
			from.kind = renumber(from.kind, 1)
		}
		if kept < size {
			wide.flags |= truncated
		}
		if fits {
			*at[controlHeader[uintptr]](wide.control + used) = controlHeader[uintptr]{16 + kept, from.level, from.kind}
			move(wide.control+used+16, data, kept)
			used += min(room, 16+(kept+7)&^7)
		}
		done += (from.size + 3) &^ 3
	}
	wide.controlSize = used
}

func move(to, from, size uintptr) {
	copy(unsafe.Slice(at[byte](to), size), unsafe.Slice(at[byte](from), size))
}
