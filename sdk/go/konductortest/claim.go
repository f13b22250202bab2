package konductortest

import (
	"cmp"
	"encoding/json"
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A claim is an object that asks a primitive.
type claim struct {
	*object
	asks      claimSpec
	items     []string // once it is granted
	remainder int      // of a granted charge
}

// A claimSpec has the fields that never change, of all kinds.
type claimSpec struct {
	Permits, Count, Charge, Priority, Round int
	Key, Mode, Participant                  string
	Pause                                   metav1.Duration
	Wait, Truncate                          bool
}

func newClaim(o *object) *claim {
	c := &claim{object: o}
	require(json.Unmarshal(encode(o.spec), &c.asks) == nil, "the claim %s has a field of a wrong type", o.at.name)
	return c
}

func (c *claim) units() int { return cmp.Or(c.asks.Permits, c.asks.Count, 1) }

func (c *claim) skipsLine() bool { return c.asks.Pause.Duration > 0 || c.asks.Charge > 0 }

// A verdict is the reason and the message of the condition Granted. The zero value is none.
type verdict struct{ reason, message string }

func (v verdict) status(phase string) fields {
	return fields{"phase": phase, "conditions": []fields{{"type": "Granted", "reason": v.reason, "message": v.message}}}
}

func (c *claim) deny(v verdict) { c.setStatus(v.status("Denied")) }

// keepWaiting denies a claim that does not wait.
func (c *claim) keepWaiting(o *obstacle) {
	if !c.asks.Wait {
		status := verdict{"Unavailable", o.message}.status("Denied")
		status["retryAfterSeconds"] = int64(math.Ceil(o.lasts.Seconds()))
		c.setStatus(status)
	} else if c.status == nil {
		c.setStatus(o.status("Pending"))
	}
}

func (c *claim) grant(token int64, given string, now time.Time) {
	c.setStatus(fields{"phase": "Granted", "token": token, "given": given, "remainder": c.remainder, "ttl": "8760h", "grantedAt": now.UTC().Format(time.RFC3339Nano)})
}

func (c *claim) isHeld() bool { return !c.isDeleted && c.status["phase"] == "Granted" }
func (c *claim) isWaiting() bool {
	return !c.isDeleted && (c.status == nil || c.status["phase"] == "Pending")
}
