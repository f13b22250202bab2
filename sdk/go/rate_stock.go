package konductor

import (
	"math"
	"slices"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

const (
	batchLifetime   = time.Second            // from its grant. The bound in docs/sdk/python.md rests on it
	batchCycle      = 400 * time.Millisecond // waiting for a batch and using it up should take this long
	batchPatience   = time.Second            // a batch that is not just what the first caller needs waits this long for the rate
	ceilingLifetime = time.Minute            // the burst may have been raised after this time
	callsPerSpare   = 4                      // units never come back, so a run must have so many calls for each call that a batch foresees
)

type batch struct {
	left    int
	expires clock.Instant
}

// A stock has the units of a RateLimit that a process has drawn, and decides how many it draws next.
// It reads no clock. The rules are those of the SDK for Python.
type stock struct {
	batches []batch // the oldest first

	// The demand since the last grant:
	calls, units int64
	granted      clock.Instant
	throttled    time.Duration // how long that grant waited for the rate

	run int64 // calls since the last pause

	// A workload may not be allowed to read the burst, so refusals tell it.
	ceiling        int
	ceilingExpires clock.Instant
}

// take removes n units if there are so many, and returns when the first of them expires.
func (s *stock) take(n int, now clock.Instant) (expires clock.Instant, ok bool) {
	s.batches = slices.DeleteFunc(s.batches, func(b batch) bool { return b.left == 0 || now >= b.expires })
	var available int64
	for _, b := range s.batches {
		available += int64(b.left)
	}
	if available < int64(n) {
		return 0, false
	}
	s.calls, s.units, s.run = s.calls+1, s.units+int64(n), s.run+1
	for i := range s.batches {
		taken := min(n, s.batches[i].left)
		s.batches[i].left, n = s.batches[i].left-taken, n-taken
	}
	return s.batches[0].expires, true
}

// noteFirstCaller records that a caller comes while no other waits. If the last batch has expired, a new run begins.
func (s *stock) noteFirstCaller(now clock.Instant) {
	if now >= s.granted.Add(batchLifetime) {
		s.run = 0
	}
}

// batchSize returns how many units to ask for, if the stock is too small for a call that needs so many.
// That is never less than need, because the rest of the stock may expire before the grant.
func (s *stock) batchSize(need int, now clock.Instant) int {
	if s.calls == 0 || now >= s.granted.Add(batchLifetime) {
		return need
	}
	cycle, calls := max(s.throttled+now.Sub(s.granted), time.Millisecond), float64(s.calls)
	// The root favours small batches, so that processes which compete for the rate arrive at equal shares.
	next := min(math.Round(calls*batchCycle.Seconds()/cycle.Seconds()+math.Sqrt(calls)), 2*calls)
	spare := min(next-1, float64(s.run/callsPerSpare))
	size := int(min(float64(need)+min(spare*float64(s.units)/calls, spare*float64(need)), math.MaxInt32))
	if now < s.ceilingExpires {
		return max(need, min(size, s.ceiling))
	}
	return size
}

func (s *stock) add(size int, granted clock.Instant, throttled time.Duration) {
	s.batches = append(s.batches, batch{size, granted.Add(batchLifetime)})
	s.calls, s.units, s.granted, s.throttled = 0, 0, granted, throttled
}

// noteTooLarge records that a batch of this size is more than the burst.
func (s *stock) noteTooLarge(size int, now clock.Instant) {
	s.ceiling, s.ceilingExpires = size/2, now.Add(ceilingLifetime)
}

// forgetDemand starts small again: the rate was too slow for the last batch size, or its callers were.
func (s *stock) forgetDemand() { s.calls, s.units = 0, 0 }
