package konductor

import (
	"time"

	"konductor.io/sdk/go/internal/clock"
)

const (
	shortestTTL      = time.Second      // that the CRDs allow
	longestTTL       = 8760 * time.Hour // that the CRDs allow
	defaultTTL       = 10 * time.Minute // of the operator, if neither the claim nor the primitive has one
	assumedTTL       = 30 * time.Second // of a primitive that the client cannot read
	defaultStopGrace = 10 * time.Second
)

// A term is the time for which a claim is held without another renewal. The rules are those of `kondctl run`.
type term struct {
	stopAt   clock.Instant // the work is told to stop
	deadline clock.Instant // the work must have ended
}

// termFrom returns the term of a claim. since is from before the request that started its TTL, so the operator's
// count ends later.
func termFrom(since clock.Instant, ttl, stopGrace time.Duration) term {
	deadline := since.Add(ttl - min(ttl/20, time.Second))
	return term{stopAt: deadline.Add(-min(stopGrace, ttl/3)), deadline: deadline} // renewals need the rest of the TTL
}

// renewalInterval is up to a tenth less than a third of the TTL, so that holders that began together do not renew
// together. jitter is between 0 and 1.
func renewalInterval(ttl time.Duration, jitter float64) time.Duration {
	return ttl/3 - time.Duration(jitter*float64(ttl/30))
}

// renewalTimeout leaves time for another attempt if the API server does not answer.
func renewalTimeout(ttl time.Duration) time.Duration {
	return min(max(ttl/6, min(ttl/3, time.Second)), requestTimeout)
}

// nextRenewTime is later than last, even if the clock was set back: a patch that changes nothing renews nothing.
func nextRenewTime(last, now time.Time) time.Time {
	if now = now.Truncate(time.Microsecond); now.After(last) {
		return now
	}
	return last.Add(time.Microsecond)
}
