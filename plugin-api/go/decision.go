package plugin

import (
	"time"

	"konductor.io/plugin/internal/host"
)

// Primitive is one object and its claims: all that a decision may depend on.
type Primitive[Spec, Fields, State, Status any] struct {
	Namespace, Name, UID string
	Created              time.Time
	// Now is the API server's time. It may be earlier than in the previous call.
	Now  time.Time
	Spec Spec
	// State is the zero value at first. The host stores Decide's changes in the same write as its grants.
	// A uint64 that does not fit into an int64 is stored as a string, because the API server would round the number.
	State State
	// Status is the zero value in Decide, which fills it in as it is after the grants. Describe sees the stored one.
	Status Status
	// FailuresInARow is how many holders have failed since the last success. It is 0 without CountsFailures, and in kondctl.
	FailuresInARow int
	// Claims has all claims that hold or wait, by priority and then by age. In Describe the holders come first.
	Claims []Claim[Fields]
}

// Claim is a request for the primitive. It waits unless it holds.
type Claim[Fields any] struct {
	position
	Fields Fields
	UID    string
	Key    string // namespace/name
	Holder string // for people
	Holds  bool
	// Revoked is true for a holder that was asked to leave. It still holds.
	Revoked bool
	// Unknown is true for a holder whose object the host lacks. Its Fields are zero, so assume the worst.
	Unknown bool
	// NoWait is true if the host denies the claim unless this decision grants it. So it should block nobody.
	NoWait   bool
	Units    int // 1 without a UnitsField
	Priority int
	Token    int64 // the fencing token; 0 while the claim waits
	Created  time.Time
	// GrantedAt is zero until the grant is published.
	GrantedAt time.Time
	// Deadline is when a holder's TTL is over. It is zero if kondctl calls Decide, to show positions in the queue.
	Deadline time.Time
	// Outcome is empty while the holder works, and without HoldersReport or CountsFailures.
	Outcome Outcome
	// Given is the value of GrantValue.
	Given string
}

// Outcome says how a holder's work has ended.
type Outcome string

// A claim that is deleted or expires reports no outcome.
const (
	Succeeded Outcome = "Succeeded"
	Failed    Outcome = "Failed"
	Unknown   Outcome = "Unknown" // the work was cancelled; only with CountsFailures
)

// AnyClaim is an element of [Primitive.Claims].
type AnyClaim interface{ index() int }

type position int

func (p position) index() int { return int(p) }

// Decision takes the output of Decide. A claim gets at most one verdict, and stays as it is without one. Give verdicts
// in the order in which you serve, because kondctl shows positions by it. A reason is a CamelCase word.
type Decision struct {
	plan       host.Plan
	grantsLeft int
	now        time.Time
}

func (d *Decision) give(claim AnyClaim, verdict host.Verdict) {
	verdict.Index = claim.index()
	d.plan.Verdicts = append(d.plan.Verdicts, verdict)
}

// Grant lets a waiting claim hold. It returns false and does nothing if the host takes no more grants in this decision.
// The claim then still waits, and Decide is called again.
func (d *Decision) Grant(claim AnyClaim) bool { return d.GrantValue(claim, "") }

// GrantValue is Grant for a kind with a GivenWord.
func (d *Decision) GrantValue(claim AnyClaim, value string) bool {
	if d.grantsLeft == 0 {
		return false
	}
	d.grantsLeft--
	d.give(claim, host.Verdict{Kind: host.Grant, Given: value})
	return true
}

// Wait tells the claim's user why it waits.
func (d *Decision) Wait(claim AnyClaim, reason, message string) {
	d.give(claim, host.Verdict{Kind: host.Wait, Reason: reason, Message: message})
}

// Deny refuses a waiting claim for good. kondctl fails. A Job stays suspended, and makes a new claim after 10 minutes.
func (d *Decision) Deny(claim AnyClaim, reason, message string) {
	d.give(claim, host.Verdict{Kind: host.Deny, Reason: reason, Message: message})
}

// Revoke asks a holder to leave within the grace period. It holds until it has left, so do not grant its units yet.
func (d *Decision) Revoke(claim AnyClaim, reason, message string, grace time.Duration) {
	d.give(claim, host.Verdict{Kind: host.Revoke, Reason: reason, Message: message, Grace: grace})
}

// Finish ends a holder that has an Outcome. It applies only once the State is stored, so Decide sees the holder again.
// Repeat the verdict then, and do not record the outcome twice.
func (d *Decision) Finish(claim AnyClaim) { d.give(claim, host.Verdict{Kind: host.Finish}) }

// Skip ends a waiting claim whose work is done already: kondctl exits with 0, and a Job is complete without a Pod.
// It needs HoldersReport, and applies only once the State is stored.
func (d *Decision) Skip(claim AnyClaim, message string) {
	d.give(claim, host.Verdict{Kind: host.Satisfied, Message: message})
}

// Condition sets a condition of the primitive, each type at most once. Ready is true unless you set it.
func (d *Decision) Condition(conditionType string, status bool, reason, message string) {
	d.plan.Conditions = append(d.plan.Conditions,
		host.Condition{Type: conditionType, Status: status, Reason: reason, Message: message})
}

// Event emits a Kubernetes Event on the primitive. The host drops repetitions.
func (d *Decision) Event(reason, message string) {
	d.plan.Events = append(d.plan.Events, host.Event{Reason: reason, Message: message})
}

// Warning is Event with the type Warning.
func (d *Decision) Warning(reason, message string) {
	d.plan.Events = append(d.plan.Events, host.Event{Warning: true, Reason: reason, Message: message})
}

// LookAgainAt requests another decision at this time, even if nothing changes. The earliest time after Now counts.
func (d *Decision) LookAgainAt(at time.Time) {
	if at.After(d.now) {
		d.plan.LookAgainAt = earliest(d.plan.LookAgainAt, at)
	}
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
