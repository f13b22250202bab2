package konductor

import (
	"context"
	"errors"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

var errVoid = errors.New("the grant has expired, because this process saw it too late")

// A receipt is what remains of a grant that is used up.
type receipt struct {
	seen     clock.Instant // the grant was not void at this time
	schedule schedule
}

// take waits for a grant of a kind with UseWithin. The operator deletes the claim.
func (r *request) take(ctx context.Context) (granted receipt, err error) {
	err = r.ask(ctx, func(_ context.Context, g grant) error {
		g.stopWatching()
		granted = receipt{clock.Now(), g.state.Status.Schedule}
		return r.checkAge(g, granted.seen)
	})
	return granted, err
}

// checkAge returns an error if the grant may have expired at this time.
func (r *request) checkAge(g grant, now clock.Instant) error {
	switch {
	case ageOfGrant(g.state, now.Sub(g.claim.sent)) <= r.kind.UseWithin:
		return nil
	case r.wait:
		return errVoid
	}
	return because(ErrBusy, "%v", errVoid)
}

// ageOfGrant returns how old a grant is at most. It compares no time of this machine with one of the API server.
// ageOfClaim counts from before the create was sent.
func ageOfGrant(s *state, ageOfClaim time.Duration) time.Duration {
	createdBefore := s.Metadata.CreationTimestamp.Add(time.Second) // the API server cuts off the fraction
	return ageOfClaim - max(s.Status.GrantedAt.Sub(createdBefore), 0)
}
