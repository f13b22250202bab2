package konductor

import (
	"cmp"
	"time"
)

// A waiting claim without a Pod promises that its process renews a late grant before it uses the grant. So if the
// process dies in the queue, the operator expires the grant after confirmWithin, and not after the whole TTL.
// The rules are those of core/model/confirmation.hpp.
const (
	confirmsAnnotation = "sync.konductor.io/confirms" // the promise applies while this repeats spec.renewTime
	neverRenewed       = "created"                    // its value before the first renewal
	confirmWithin      = 45 * time.Second
	immediateGrant     = 3 * time.Second // a grant this soon after the creation needs no confirmation
)

// needsConfirmation reports whether a granted claim must be renewed before the work starts.
func (s *state) needsConfirmation() bool {
	applies := s.Metadata.Annotations.Confirms == cmp.Or(s.Spec.RenewTime, neverRenewed)
	waited := s.Status.GrantedAt.Sub(s.Metadata.CreationTimestamp.Time)
	return applies && waited > immediateGrant && s.Status.TTL.Duration > confirmWithin
}
