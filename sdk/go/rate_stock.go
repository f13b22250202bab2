package konductor

import (
	"math"
	"slices"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

const (
	batchLifetime     = time.Second            // from its grant. The bound in docs/sdk/python.md rests on it
	batchCycle        = 400 * time.Millisecond // waiting for a batch and using it up should take this long
	batchPatience     = time.Second            // a batch that is not just what the first caller needs waits this long for the rate
	ceilingLifetime   = time.Minute            // the burst may have been raised after this time
	callsPerSpare     = 4                      // units never come back, so a run must have so many calls for each call that a batch foresees
	grantsBeforeSpare = 4                      // a crowd that comes only once needs fewer grants, and must leave no units unused
	largestBurst      = 1_000_000_000
)

type batch struct {
	left    int
	expires clock.Instant
}

// A stock has the units of a RateLimit that a process has drawn, and decides how many it draws next.
// It reads no clock. The rules are those of the SDK for Python, except that no event loop can delay a goroutine, so a
// caller that has waited gets no more time for its units.
type stock struct {
	batches []batch // the oldest first

	// The demand since the last grant:
	calls, units int64
	granted      clock.Instant
	throttled    time.Duration // how long that grant waited for the rate

	run       int64 // calls since the last pause
	grants    int64 // in this run
	hasFailed bool  // a request of this run has failed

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
		s.run, s.grants, s.hasFailed = 0, 0, false
	}
}

// nextRequest returns what to ask for, if the stock is too small for the first of the waiting callers, who need these
// counts. The size is never less than the first count, because the rest of the stock may expire before the grant.
//
// A full bucket serves all callers at once. Their sum must not wait for the rate, because it would delay the first
// caller and all other processes. If the sum is denied, the batches follow the pace of the callers.
func (s *stock) nextRequest(waiting []int, now clock.Instant) (size int, mayWait bool) {
	need, most := waiting[0], largestBurst
	if now < s.ceilingExpires {
		most = s.ceiling
	}
	size = need
	if calls := s.callsInACycle(now); calls > 0 {
		upToMost := func(units float64) int { return int(min(units, float64(most))) }
		unitsOf := func(calls float64) float64 { return calls * float64(s.units) / float64(s.calls) }
		var spare float64
		if s.grants >= grantsBeforeSpare {
			spare = min(calls-1, float64(s.run/callsPerSpare))
		}
		foreseen := float64(need) + min(unitsOf(spare), spare*float64(need))
		size = max(upToMost(foreseen), sumUpTo(waiting, upToMost(unitsOf(calls))), need)
	}
	if everybody := sumUpTo(waiting, most); !s.hasFailed && everybody > size {
		return everybody, false
	}
	return size, true
}

// callsInACycle returns for how many calls the next batch should last, or 0 if no recent call tells that.
func (s *stock) callsInACycle(now clock.Instant) float64 {
	if s.calls == 0 || now >= s.granted.Add(batchLifetime) {
		return 0
	}
	cycle, calls := max(s.throttled+now.Sub(s.granted), time.Millisecond), float64(s.calls)
	// The root favours small batches, so that processes which compete for the rate arrive at equal shares.
	return min(math.Round(calls*batchCycle.Seconds()/cycle.Seconds()+math.Sqrt(calls)), 2*calls)
}

// sumUpTo returns the sum of as many of the first counts as fit into most.
func sumUpTo(counts []int, most int) (sum int) {
	for _, n := range counts {
		if n > most-sum {
			break
		}
		sum += n
	}
	return sum
}

func (s *stock) add(size int, granted clock.Instant, throttled time.Duration) {
	s.batches = append(s.batches, batch{size, granted.Add(batchLifetime)})
	s.grants++
	s.calls, s.units, s.granted, s.throttled = 0, 0, granted, throttled
}

// noteTooLarge records that a batch of this size is more than the burst.
func (s *stock) noteTooLarge(size int, now clock.Instant) {
	s.ceiling, s.ceilingExpires, s.hasFailed = size/2, now.Add(ceilingLifetime), true
}

// forgetDemand starts small again: the rate was too slow for the last batch size, or its callers were.
func (s *stock) forgetDemand() { s.calls, s.units, s.hasFailed = 0, 0, true }
