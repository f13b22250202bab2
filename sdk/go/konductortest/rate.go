package konductortest

import (
	"cmp"
	"fmt"
	"time"
)

// A bucket is a token bucket, which starts full.
type bucket struct {
	interval    time.Duration // for one unit
	burst       int
	fullAt      time.Time // but for a pause
	pausedUntil time.Time
}

func newBucket(limit int, per time.Duration, burst int) *bucket {
	return &bucket{interval: max(per/time.Duration(max(limit, 1)), 1), burst: burst}
}

// timeOf returns when the bucket has so many units. A pause leaves one unit for its end.
func (b *bucket) timeOf(units int) time.Time {
	return later(b.fullAt.Add(-time.Duration(b.burst-units)*b.interval), b.pausedUntil.Add(time.Duration(units-1)*b.interval))
}

// use returns the units that are beyond maxDebt.
func (b *bucket) use(units, maxDebt int, now time.Time) (remainder int) {
	if !b.pausedUntil.After(now) { // a pause that still lasts is no debt
		b.fullAt = b.timeOf(b.burst)
	}
	b.fullAt = later(b.fullAt, now)
	used := int((b.fullAt.Sub(now) + b.interval - 1) / b.interval)
	counted := min(units, b.burst+maxDebt-used)
	b.fullAt = b.fullAt.Add(time.Duration(counted) * b.interval)
	return units - counted
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

type rateRules struct {
	leaseRules
	spec  RateLimitSpec
	total *bucket
	keys  map[string]*bucket
}

// buckets returns that of the claim's key, if it has one, and the total.
func (r rateRules) buckets(c *claim) []*bucket {
	key := c.asks.Key
	if key == "" {
		return []*bucket{r.total}
	}
	r.keys[key] = cmp.Or(r.keys[key], newBucket(r.spec.PerKey, r.spec.Per, r.spec.PerKeyBurst))
	return []*bucket{r.keys[key], r.total}
}

func (r rateRules) refusal(c *claim) verdict {
	switch pause := c.asks.Pause.Duration; {
	case c.asks.Charge > 0 && r.spec.MaxDebt == 0:
		return verdict{"ChargeNotAllowed", "no claim may charge the rate limit; to allow that, set MaxDebt"}
	case c.asks.Charge > 0:
		return wrongKey(c, r.spec.PerKey > 0)
	case pause == 0:
		return cmp.Or(wrongKey(c, r.spec.PerKey > 0), excess(c, min(r.buckets(c)[0].burst, r.total.burst)))
	case r.spec.MaxPause == 0:
		return verdict{"PauseNotAllowed", "no claim may pause the rate limit; to allow that, set MaxPause"}
	case pause > r.spec.MaxPause && !c.asks.Truncate:
		return verdict{"PauseTooLong", fmt.Sprintf("a pause may last at most %v", r.spec.MaxPause)}
	}
	return wrongKey(c, r.spec.PerKey > 0 && c.asks.Key != "")
}

func (r rateRules) obstacle(c *claim, _ []*claim, now time.Time) *obstacle {
	if c.skipsLine() {
		return nil
	}
	if r.spec.Limit == 0 {
		return &obstacle{verdict: verdict{"Paused", "paused: its limit is 0"}}
	}
	for _, b := range r.buckets(c) {
		if left := b.timeOf(c.units()).Sub(now); left > 0 {
			if !c.asks.Wait {
				left = max(left, r.total.timeOf(c.units()).Sub(now))
			}
			return &obstacle{verdict{"Throttled", "the rate does not allow it yet"}, b != r.total, left}
		}
	}
	return nil
}

func (r rateRules) grant(c *claim, _ []*claim, now time.Time) bool {
	if pause := c.asks.Pause.Duration; pause > 0 {
		b := r.buckets(c)[0]
		b.pausedUntil = later(b.pausedUntil, now.Add(min(pause, r.spec.MaxPause)))
		return false
	}
	for _, b := range r.buckets(c) {
		c.remainder = max(c.remainder, b.use(cmp.Or(c.asks.Charge, c.units()), r.spec.MaxDebt, now))
	}
	return false
}
