// Calls that amd64 has and RISC-V lacks, and which Go's substitutes omit or change.

package syscall

// Select leaves the remaining time in the timeout, whose microseconds may exceed a second.
func Select(count int, reading, writing, exceptional *FdSet, timeout *Timeval) (int, error) {
	if timeout == nil {
		return pselect(count, reading, writing, exceptional, nil, nil)
	}
	left := Timespec{timeout.Sec + timeout.Usec/1e6, timeout.Usec % 1e6 * 1e3}
	ready, err := pselect(count, reading, writing, exceptional, &left, nil)
	*timeout = Timeval{left.Sec, left.Nsec / 1e3}
	return ready, err
}

func Dup2(from, to int) error {
	if from != to {
		return Dup3(from, to, 0)
	}
	_, err := fcntl(from, F_GETFD, 0)
	return err
}
