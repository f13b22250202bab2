package konductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

// The values of spec.outcome.
const (
	outcomeSucceeded = "Succeeded"
	outcomeFailed    = "Failed"
)

// runAndReport is run for a kind whose holders report. The claim ends with the outcome of work, also after a panic.
func (h *Held) runAndReport(work func(context.Context, *Held) error) error {
	return h.run(func(ctx context.Context, h *Held) (err error) {
		result := outcomeFailed
		defer func() {
			if h.Check() != nil {
				return
			}
			if unrecorded := h.report(result); unrecorded != nil && result == outcomeSucceeded {
				err = fmt.Errorf("%s: the work has succeeded, but that is not recorded, so it may run again: %w", h.claim.target, unrecorded)
			}
		}()
		if err := work(ctx, h); err != nil {
			return err
		}
		switch ended := h.Check(); {
		case errors.Is(ended, ErrReleased):
			return fmt.Errorf("%w by the work itself, so no success is recorded: leave out Release", ended)
		case ended != nil:
			return ended
		case ctx.Err() != nil: // work often returns nil when it is told to stop
			return fmt.Errorf("%s: no success is recorded: %w", h.claim.target, interrupted(ctx, nil))
		}
		result = outcomeSucceeded
		return nil
	})
}

// report writes the outcome, and waits until the operator has recorded it. Until then the claim is the only record of
// the outcome, so the release does not delete it.
func (h *Held) report(outcome string) error {
	h.mu.Lock()
	h.endLocked(ErrReleased)
	h.mu.Unlock()
	c, timeout := h.claim, longestRelease
	if outcome == outcomeSucceeded {
		timeout = max(timeout, time.Until(h.Deadline()))
	}
	ctx := context.WithoutCancel(h.work)
	s, err := c.writeOutcome(ctx, outcome, timeout)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err = c.follow(ctx, s).until(ctx, func(u update, _ time.Duration) verdict { return judgeReport(u.state, c.uid) })
	if err == nil || errors.Is(err, ErrLost) {
		return err
	}
	c.mayExist = false
	klog.FromContext(ctx).Error(err, "The outcome is not recorded yet. Keep the claim: the operator records it from there", "claim", c.name)
	return nil
}

// writeOutcome also removes the claim's owner, so that the claim outlasts its Pod.
func (c *claim) writeOutcome(ctx context.Context, outcome string, timeout time.Duration) (s *state, err error) {
	defer c.api.client.lanes.releases.enter(ctx)()
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("%w within %v", ErrNoAnswer, timeout.Round(time.Second)))
	defer cancel()
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"ownerReferences":null},"spec":{"outcome":%q}}`, c.uid, outcome)
	err = retry(ctx, func(ctx context.Context) (err error) {
		s, err = decodeOrAbsent(c.api.patch(ctx, c.name, patch))
		return err
	})
	if err == nil && s == nil {
		err = judgeReport(nil, c.uid).err
	}
	return s, err
}

// judgeReport says what a state means for a claim that has an outcome.
func judgeReport(s *state, uid types.UID) verdict {
	switch {
	case s != nil && s.Metadata.UID == uid && s.Status.Phase == phaseFinished:
		return over(nil)
	case !s.is(uid):
		return over(fmt.Errorf("%w: %w", ErrLost, errDeleted))
	case hasEnded(s.Status.Phase):
		return over(because(ErrLost, "it is %s: %v", s.Status.Phase, s.condition("Granted")))
	}
	return waiting(errNoOperator)
}
