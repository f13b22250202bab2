package konductortest

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// rules say what one kind grants. They read no clock.
type rules interface {
	// refusal returns why the claim is never granted, or the zero value.
	refusal(c *claim) verdict
	// obstacle returns why the claim cannot be granted now, or nil.
	obstacle(c *claim, holders []*claim, now time.Time) *obstacle
	// grant returns false if the grant is used up, and not held.
	grant(c *claim, holders []*claim, now time.Time) (isHeld bool)
	// finish records what a holder has reported.
	finish(c *claim, outcome string)
}

type obstacle struct {
	verdict
	isOfKey bool          // claims of other keys may pass
	lasts   time.Duration // 0: until another claim ends
}

func obstacleIf(condition bool) *obstacle {
	if !condition {
		return nil
	}
	return &obstacle{verdict: verdict{"Waiting", "not enough is free"}}
}

// leaseRules are also the defaults of the other kinds.
type leaseRules struct{}

func (leaseRules) refusal(*claim) verdict                 { return verdict{} }
func (leaseRules) grant(*claim, []*claim, time.Time) bool { return true }
func (leaseRules) finish(*claim, string)                  {}

func (leaseRules) obstacle(_ *claim, holders []*claim, _ time.Time) *obstacle {
	return obstacleIf(len(holders) > 0)
}

type semaphoreRules struct {
	leaseRules
	SemaphoreSpec
}

func (r semaphoreRules) refusal(c *claim) verdict {
	return cmp.Or(wrongKey(c, r.PerKey > 0), excess(c, min(r.Permits, cmp.Or(r.PerKey, r.Permits))))
}

func (r semaphoreRules) obstacle(c *claim, holders []*claim, _ time.Time) *obstacle {
	ofKey := slices.DeleteFunc(slices.Clone(holders), func(h *claim) bool { return h.asks.Key != c.asks.Key })
	if r.PerKey > 0 && unitsOf(ofKey)+c.units() > r.PerKey {
		return &obstacle{verdict: verdict{"KeyBusy", "its key has no free permits"}, isOfKey: true}
	}
	return obstacleIf(unitsOf(holders)+c.units() > r.Permits)
}

type poolRules struct {
	leaseRules
	items []string
}

func (r poolRules) refusal(c *claim) verdict {
	const mostItems = 16 // of one claim
	return excess(c, min(len(r.items), mostItems))
}

func (r poolRules) obstacle(c *claim, holders []*claim, _ time.Time) *obstacle {
	return obstacleIf(unitsOf(holders)+c.units() > len(r.items))
}

func (r poolRules) grant(c *claim, holders []*claim, _ time.Time) bool {
	c.items = slices.DeleteFunc(slices.Clone(r.items), func(item string) bool {
		return slices.ContainsFunc(holders, func(h *claim) bool { return slices.Contains(h.items, item) })
	})[:c.units()]
	return true
}

type rwLockRules struct{ leaseRules }

func (rwLockRules) obstacle(c *claim, holders []*claim, _ time.Time) *obstacle {
	return obstacleIf(len(holders) > 0 && (c.asks.Mode != "Read" || holders[0].asks.Mode != "Read"))
}

type onceRules struct {
	leaseRules
	successes map[string]bool // by key
}

func (r onceRules) refusal(c *claim) verdict {
	if r.successes[c.asks.Key] {
		return verdict{"DoneAlready", "the run has succeeded"}
	}
	return verdict{}
}

func (r onceRules) finish(c *claim, outcome string) { r.successes[c.asks.Key] = outcome == "Succeeded" }

// wrongKey has no message, because the client has its own words for these reasons.
func wrongKey(c *claim, hasKeys bool) verdict {
	switch {
	case hasKeys && c.asks.Key == "":
		return verdict{reason: "KeyMissing"}
	case !hasKeys && c.asks.Key != "":
		return verdict{reason: "KeyUnexpected"}
	}
	return verdict{}
}

// excess refuses nothing for a limit of 0, which only pauses the primitive.
func excess(c *claim, limit int) verdict {
	if limit == 0 || c.units() <= limit {
		return verdict{}
	}
	return verdict{"ExceedsLimit", fmt.Sprintf("asks for %d, and the limit is %d", c.units(), limit)}
}

func unitsOf(claims []*claim) (sum int) {
	for _, c := range claims {
		sum += c.units()
	}
	return sum
}
