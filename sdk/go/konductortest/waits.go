package konductortest

import "slices"

// A Gate is a Gate of a [Fake].
type Gate struct {
	fake   *Fake
	object *object
}

// Open ends all waits with success, also later ones.
func (g *Gate) Open() { g.setPhase("Open") }

// Fail ends all waits with konductor.ErrFailed, also later ones.
func (g *Gate) Fail() { g.setPhase("Failed") }

func (g *Gate) setPhase(phase string) {
	g.fake.mu.Lock()
	defer g.fake.mu.Unlock()
	g.object.setStatus(statusOfWait(phase))
}

func statusOfWait(phase string) fields {
	return fields{"phase": phase, "conditions": []fields{
		{"type": "Open", "message": "it is not open yet"}, {"type": "Failed", "message": "the test has called Fail"}}}
}

// A Barrier is a Barrier of a [Fake].
type Barrier struct {
	fake      *Fake
	object    *object
	spec      BarrierSpec
	arrivals  []*claim
	opened    int // the last round
	hasFailed bool
}

// Fail is like the end of the Barrier's timeout. Rounds that have opened stay open.
func (b *Barrier) Fail() {
	b.fake.mu.Lock()
	defer b.fake.mu.Unlock()
	b.hasFailed = b.spec.Reusable || b.opened == 0
	b.decide()
}

func (b *Barrier) add(c *claim) {
	switch {
	case b.spec.Reusable && c.asks.Round == 0:
		c.deny(verdict{reason: "RoundMissing"})
	case !b.spec.Reusable && c.asks.Round > 1:
		c.deny(verdict{reason: "NotReusable"})
	default:
		c.asks.Round = max(c.asks.Round, 1)
		c.setStatus(fields{"primitiveUID": b.object.metadata["uid"]})
		b.arrivals = append(b.arrivals, c)
	}
}

func (b *Barrier) decide() {
	for !b.hasFailed && len(b.participants(b.opened+1)) >= b.spec.Expected {
		b.opened++
	}
	status := statusOfWait("Waiting")
	if b.hasFailed {
		status["phase"] = "Failed"
	} else if b.opened > 0 {
		status["phase"] = "Open"
	}
	status["openedRound"] = b.opened
	b.object.setStatus(status)

	// A participant that is late, or of another namespace, reads the result on its Arrival.
	for _, c := range b.arrivals {
		served := fields{"type": "Served", "status": "True"}
		if c.asks.Round > b.opened {
			served["status"], served["message"] = "False", "the test has called Fail"
		}
		if c.status["conditions"] == nil && (b.hasFailed || c.asks.Round <= b.opened) {
			conditions := []fields{served}
			if !b.spec.Reusable && slices.Index(b.participants(1), c.asks.Participant) >= b.spec.Expected {
				conditions = append(conditions, fields{"type": "Participant", "status": "False", "reason": "Surplus",
					"message": "all expected participants had arrived before; for another run, use a new Barrier, or rounds"})
			}
			c.setStatus(fields{"primitiveUID": b.object.metadata["uid"], "conditions": conditions})
		}
	}
}

// participants returns each name once, in the order of arrival.
func (b *Barrier) participants(round int) (names []string) {
	seen := map[string]bool{}
	for _, c := range b.arrivals {
		if c.asks.Round == round && !seen[c.asks.Participant] {
			names, seen[c.asks.Participant] = append(names, c.asks.Participant), true
		}
	}
	return names
}
