//go:build linux || darwin

package clock

import "golang.org/x/sys/unix"

// Now returns the present instant.
func Now() Instant {
	var now unix.Timespec
	if err := unix.ClockGettime(id, &now); err != nil {
		panic("konductor: cannot read the clock: " + err.Error()) // only for a clock that the kernel lacks
	}
	return Instant(now.Nano())
}
