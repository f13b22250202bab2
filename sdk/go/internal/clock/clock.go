// Package clock has a clock that never jumps, and that also counts while the machine is suspended.
//
// On Linux and macOS, Go's monotonic clock and its timers stop during a suspension. The operator's clock does not.
package clock

import (
	"context"
	"time"
)

// An Instant is the time since an arbitrary moment, such as the start of the machine.
type Instant time.Duration

// Add returns the instant d after t.
func (t Instant) Add(d time.Duration) Instant { return t + Instant(d) }

// Sub returns the time from u to t.
func (t Instant) Sub(u Instant) time.Duration { return time.Duration(t - u) }

// SleepUntil returns true at t, or false when ctx has ended. After a suspension it is at most a second late.
func SleepUntil(ctx context.Context, t Instant) bool {
	for ctx.Err() == nil {
		left := t.Sub(Now())
		if left <= 0 {
			return true
		}
		select {
		case <-ctx.Done():
		case <-time.After(min(left, time.Second)):
		}
	}
	return false
}
