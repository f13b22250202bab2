//go:build !linux && !darwin

package clock

import "time"

var start = time.Now()

// Now returns the present instant, by Go's monotonic clock. It depends on the system whether that counts a suspension.
func Now() Instant { return Instant(time.Since(start)) }
