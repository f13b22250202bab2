package konductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// The values of spec.outcome.
const (
	outcomeSucceeded = "Succeeded"
	outcomeFailed    = "Failed"
	outcomeUnknown   = "Unknown"
)

// With reportsOutcomeAnnotation, a new claim promises to report every end but a success. The promise applies only if the
// grant has status.takesOutcome (docs/reference/claim-api.md#report-a-failure).
const reportsOutcomeAnnotation = "sync.konductor.io/reports-outcome"

// deletionTimeout is how long a failed holder waits for the operator to delete its claim, so that a retry finds the units free.
const deletionTimeout = 3 * time.Second

// errPanicked stands for the result of work that has not returned.
var errPanicked = errors.New("the work has panicked")

// outcomeOf takes the context and the result of the work. Work that is told to stop often returns nil, or any error.
func outcomeOf(work context.Context, err error) string {
	switch {
	case work.Err() != nil || errors.Is(err, context.Canceled) || errors.Is(err, ErrLost):
		return outcomeUnknown
	case err != nil:
		return outcomeFailed
	}
	return outcomeSucceeded
}

// release is remove for a claim that may have to report its outcome first.
func (c *claim) release(ctx context.Context, outcome string, timeout time.Duration) (wasGone bool, err error) {
	if !c.takesOutcome || outcome == outcomeSucceeded {
		return c.remove(ctx, timeout)
	}
	ctx = context.WithoutCancel(ctx)
	s, wasGone, err := c.writeOutcome(ctx, outcome, timeout)
	switch {
	case errors.Is(err, ErrNoAnswer): // a deletion would mean a success, and an expiry does not
		return false, c.leftBehind(err)
	case err != nil: // refused, for example because the claim has expired
		return c.remove(ctx, timeout)
	case s == nil:
		return wasGone, nil
	case outcome == outcomeUnknown:
		_, err = c.remove(ctx, timeout) // the operator may have been faster
		return false, err
	}
	c.awaitDeletion(ctx, s)
	return false, nil
}

// awaitDeletion never deletes the claim, because the operator must count the failure before it frees the units.
func (c *claim) awaitDeletion(ctx context.Context, known *state) {
	ctx, cancel := context.WithTimeout(ctx, deletionTimeout)
	defer cancel()
	_, _ = c.follow(ctx, known).until(ctx, func(u update, _ time.Duration) verdict {
		return verdict{isOver: !u.state.is(c.uid), err: errNoOperator}
	})
}

// writeOutcome returns no state if the claim is absent. wasGone means that it was absent before the outcome was written.
func (c *claim) writeOutcome(ctx context.Context, outcome string, timeout time.Duration) (s *state, wasGone bool, err error) {
	defer c.api.client.lanes.releases.enter(ctx)()
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("%w within %v", ErrNoAnswer, timeout.Round(time.Second)))
	defer cancel()
	mayHaveReported := false
	err = retry(ctx, func(ctx context.Context) (err error) {
		s, err = decodeOrAbsent(c.api.patch(ctx, c.name, outcomePatch(c.uid, outcome)))
		mayHaveReported = mayHaveReported || err != nil && mayHaveWritten(err)
		return err
	})
	return s, err == nil && s == nil && !mayHaveReported, err
}

// outcomePatch also removes the claim's owner, so that the claim outlasts its Pod.
func outcomePatch(uid types.UID, outcome string) []byte {
	return fmt.Appendf(nil, `{"metadata":{"uid":%q,"ownerReferences":null},"spec":{"outcome":%q}}`, uid, outcome)
}
