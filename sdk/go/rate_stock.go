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

	scheduleCatchUp = 20 * time.Millisecond // a schedule that is later than this slips, so that its unused units do not add up to a burst
	shortestSleep   = time.Millisecond
)

type batch struct {
	left     int
	expires  clock.Instant
	interval time.Duration // 0: the batch is no schedule
	ends     clock.Instant // when the last unit of a schedule is due
}

func (b batch) isRunning(now clock.Instant) bool { return b.interval > 0 && now < b.ends }

// due returns how many of its units may be used now.
func (b batch) due(now clock.Instant) int {
	if !b.isRunning(now) {
		return b.left
	}
	return max(b.left-int((b.ends.Sub(now)+b.interval-1)/b.interval), 0)
}

// A batchRequest says what the next claim requests.
type batchRequest struct {
	size    int
	mayWait bool // for the rate
	upTo    int  // the size together with a schedule; 0: it requests none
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

	unitsBefore int64 // the demand between the last two grants
	run         int64 // calls since the last pause
	grants      int64 // in this run
	hasFailed   bool  // a request of this run has failed

	// A workload may not be allowed to read the burst, so refusals tell it.
	ceiling        int
	ceilingExpires clock.Instant
	fits           int // the largest size that was granted in this run

	// An older operator would let a claim with a schedule wait for ever, so the first such claim does not wait.
	knowsSchedules  bool
	noScheduleUntil clock.Instant
}

// advance drops the batches that have expired, and lets unused schedules slip.
func (s *stock) advance(now clock.Instant) {
	s.batches = slices.DeleteFunc(s.batches, func(b batch) bool { return b.left == 0 || now >= b.expires })
	for i, b := range s.batches {
		if b.interval > 0 {
			s.batches[i].ends = max(b.ends, now.Add(time.Duration(b.left-s.fits)*b.interval-scheduleCatchUp))
		}
	}
}

// unitsFor returns the units that may serve a call of n units, and how many of these units are due. Schedules must not
// serve a call that the burst may be too small for.
func (s *stock) unitsFor(n int, now clock.Instant) (left, due int64) {
	for _, b := range s.batches {
		if b.interval > 0 && n > s.fits {
			return 0, 0
		}
		left, due = left+int64(b.left), due+int64(b.due(now))
	}
	return left, due
}

// take removes n units if there are so many, and returns when the first of them expires.
func (s *stock) take(n int, now clock.Instant) (expires clock.Instant, ok bool) {
	s.advance(now)
	if _, due := s.unitsFor(n, now); due < int64(n) {
		return 0, false
	}
	s.calls, s.units, s.run = s.calls+1, s.units+int64(n), s.run+1
	for i := range s.batches {
		taken := min(n, s.batches[i].due(now))
		s.batches[i].left, n = s.batches[i].left-taken, n-taken
	}
	return s.batches[0].expires, true
}

// untilDue returns how long to sleep after take has failed at this time. If ok is false, only a grant can help.
func (s *stock) untilDue(n int, now clock.Instant) (wait time.Duration, ok bool) {
	left, due := s.unitsFor(n, now)
	if left < int64(n) {
		return 0, false
	}
	wait = batchLifetime
	for _, b := range s.batches {
		if b.isRunning(now) {
			notNeeded := max(b.left-b.due(now)-(n-int(due)), 0)
			wait = min(wait, b.ends.Sub(now)-time.Duration(notNeeded)*b.interval)
		}
	}
	return max(wait, shortestSleep), true
}

// noteFirstCaller records that a caller comes while no other waits. If the last batch has expired, a new run begins.
func (s *stock) noteFirstCaller(now clock.Instant) {
	if now >= s.granted.Add(batchLifetime) {
		s.run, s.grants, s.fits, s.hasFailed = 0, 0, 0, false
	}
}

// nextRequest returns what to ask for, if the stock is too small for the first of the waiting callers, who need these
// counts. The size is never less than the first count, because the rest of the stock may expire before the grant.
//
// A full bucket serves all callers at once. Their sum must not wait for the rate, because it would delay the first
// caller and all other processes. If the sum is denied, the batches follow the pace of the callers.
func (s *stock) nextRequest(waiting []int, now clock.Instant) batchRequest {
	need, most := waiting[0], largestBurst
	if now < s.ceilingExpires {
		most = s.ceiling
	}
	var mostSpare int64
	if s.grants >= grantsBeforeSpare {
		mostSpare = min(s.run/callsPerSpare, largestBurst)
	}
	everybody := sumUpTo(waiting, largestBurst)
	if left, due := s.unitsFor(need, now); due < left { // the callers keep up with a schedule
		foreseen := int64(need) + min(left+2*s.unitsBefore, mostSpare*int64(need))
		wanted := int(min(max(foreseen, int64(everybody)-left), largestBurst))
		return s.withSchedule(max(min(wanted, most, s.fits), need), wanted, now)
	}
	size, wanted := need, need
	if calls := s.callsInACycle(now); calls > 0 {
		bounded := func(units float64) int { return int(min(units, largestBurst)) }
		unitsOf := func(calls float64) float64 { return calls * float64(s.units) / float64(s.calls) }
		spare, inACycle := min(calls-1, float64(mostSpare)), bounded(unitsOf(calls))
		foreseen := bounded(float64(need) + min(unitsOf(spare), spare*float64(need)))
		size = max(min(foreseen, most), sumUpTo(waiting, min(inACycle, most)), need)
		wanted = max(foreseen, sumUpTo(waiting, inACycle))
	}
	if sum := sumUpTo(waiting, most); !s.hasFailed && sum > size {
		return batchRequest{size: sum}
	}
	if wanted > size {
		return s.withSchedule(size, max(wanted, everybody), now)
	}
	return batchRequest{size: size, mayWait: true}
}

// withSchedule gives a schedule only to a size that is known to fit, so that a refusal of the claim has one meaning.
func (s *stock) withSchedule(size, wanted int, now clock.Instant) batchRequest {
	if size < wanted && size <= s.fits && now >= s.noScheduleUntil {
		return batchRequest{size, s.knowsSchedules, wanted}
	}
	return batchRequest{size: size, mayWait: true}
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

func (s *stock) add(r batchRequest, granted receipt, throttled time.Duration) {
	expires := granted.seen.Add(batchLifetime)
	s.batches = append(s.batches, batch{left: r.size, expires: expires})
	s.knowsSchedules = s.knowsSchedules || r.upTo > 0
	if units, interval := granted.schedule.Units, granted.schedule.Interval; units > 0 {
		s.batches = append(s.batches, batch{units, expires, interval, granted.seen.Add(time.Duration(units) * interval)})
		s.ceilingExpires = granted.seen.Add(ceilingLifetime) // a higher burst would not be faster
	}
	s.grants, s.fits, s.unitsBefore = s.grants+1, max(s.fits, r.size), s.units
	s.calls, s.units, s.granted, s.throttled = 0, 0, granted.seen, throttled
}

// noteDeniedSchedule records the failure of a claim with a schedule. Only an operator that knows schedules says that it
// is busy. An older operator or CRD refuses the claim.
func (s *stock) noteDeniedSchedule(isBusy bool, asked, now clock.Instant) {
	s.granted = s.granted.Add(now.Sub(asked)) // the time of this claim says nothing about the demand
	s.knowsSchedules = isBusy
	if !isBusy {
		s.noScheduleUntil = now.Add(ceilingLifetime)
	}
}

// noteTooLarge records that a batch of this size is more than the burst. That also explains a refused schedule just before.
func (s *stock) noteTooLarge(size int, now clock.Instant) {
	s.ceiling, s.ceilingExpires, s.hasFailed = size/2, now.Add(ceilingLifetime), true
	s.fits, s.noScheduleUntil = min(s.fits, size/2), 0
}

// forgetDemand starts small again: the rate was too slow for the last batch size, or its callers were.
func (s *stock) forgetDemand() {
	s.calls, s.units, s.unitsBefore = 0, 0, 0
	s.hasFailed, s.knowsSchedules = true, false
}
