package konductor

import (
	"context"
	"errors"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

var errVoid = errors.New("the grant has expired, because this process saw it too late")

// take waits for a grant of a kind with UseWithin, and returns a time at which that grant was not void.
// The operator deletes the claim.
func (r *request) take(ctx context.Context) (granted clock.Instant, err error) {
	err = r.ask(ctx, func(_ context.Context, g grant) error {
		g.stopWatching()
		granted = clock.Now()
		switch {
		case ageOfGrant(g.state, granted.Sub(g.claim.sent)) <= r.kind.UseWithin:
			return nil
		case r.wait:
			return errVoid
		}
		return because(ErrBusy, "%v", errVoid)
	})
	return granted, err
}

// ageOfGrant returns how old a grant is at most. It compares no time of this machine with one of the API server.
// ageOfClaim counts from before the create was sent.
func ageOfGrant(s *state, ageOfClaim time.Duration) time.Duration {
	createdBefore := s.Metadata.CreationTimestamp.Add(time.Second) // the API server cuts off the fraction
	return ageOfClaim - max(s.Status.GrantedAt.Sub(createdBefore), 0)
}
