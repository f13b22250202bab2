package plugin

import (
	"time"

	"konductor.io/plugin/internal/host"
)

// Facts has the question to Describe, and takes its answers. Each method is optional.
type Facts struct {
	// HasClaims is false if Primitive.Claims is left empty, as for a Gate. Then answer by the State and the Status.
	HasClaims bool
	// Value is what somebody waits for, as in KIND/NAME=VALUE. It may be empty.
	Value string

	now    time.Time
	stated host.Facts
}

// NoLimit is a limit for [Facts.Usage].
const NoLimit = -1

// Usage states how much is in use. A limit of 0 means paused. An empty summary becomes "USED of LIMIT in use".
// kondctl plugin verify checks that Decide grants nothing beyond this limit.
func (f *Facts) Usage(limit, used int, summary string) {
	f.stated.Usage = &host.Usage{Limit: limit, Used: used, Summary: summary}
}

// Availability says whether a wait for the primitive and [Facts.Value] is over.
type Availability int32

// The values are those of konductor/abi/observe.h.
const (
	Available  Availability = 1
	NotYet     Availability = 2
	Never      Availability = 3 // the wait fails
	WrongValue Availability = 4 // the user must change the value or the primitive
)

// Availability answers a Gate. Other objects store the message, so it must not change with time alone.
func (f *Facts) Availability(answer Availability, message string) {
	f.stated.Availability, f.stated.Message = int32(answer), message
}

// Behind states that a claim waits for these others, and not for all holders. Call it or Until once for a claim.
func (f *Facts) Behind(claim AnyClaim, others ...AnyClaim) {
	blocked := host.Blocked{Index: claim.index()}
	for _, other := range others {
		blocked.Behind = append(blocked.Behind, other.index())
	}
	f.stated.Blocked = append(f.stated.Blocked, blocked)
}

// Until states when time alone will serve a waiting claim.
func (f *Facts) Until(claim AnyClaim, at time.Time) {
	f.stated.Blocked = append(f.stated.Blocked, host.Blocked{Index: claim.index(), Until: at})
}

// ChangesAt states when a fact changes by time alone. The earliest time after Now counts.
func (f *Facts) ChangesAt(at time.Time) {
	if at.After(f.now) {
		f.stated.ChangesAt = earliest(f.stated.ChangesAt, at)
	}
}

// Remark explains the spec to its author. The verbs of [Create] and [Set] print it.
func (f *Facts) Remark(text string) { f.stated.Remarks = append(f.stated.Remarks, text) }
