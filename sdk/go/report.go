package konductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

// runAndReport is run for a kind whose holders report. It reports a success or a failure, also after a panic.
func (h *Held) runAndReport(work func(context.Context, *Held) error) error {
	return h.run(func(ctx context.Context, h *Held) (err error) {
		result := outcomeUnknown
		workErr := errPanicked
		defer func() {
			if workErr != nil {
				result = outcomeOf(ctx, workErr)
			}
			if result == outcomeUnknown || h.Check() != nil {
				return
			}
			if unrecorded := h.report(result); unrecorded != nil && result == outcomeSucceeded {
				err = fmt.Errorf("%s: the work has succeeded, but that is not recorded, so it may run again: %w", h.claim.target, unrecorded)
			}
		}()
		if workErr = work(ctx, h); workErr != nil {
			return workErr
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
	s, _, err := c.writeOutcome(ctx, outcome, timeout)
	if err != nil {
		return err
	}
	if s == nil {
		return judgeReport(nil, c.uid).err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err = c.follow(ctx, s).until(ctx, func(u update, _ time.Duration) verdict { return judgeReport(u.state, c.uid) })
	if err == nil || errors.Is(err, ErrLost) {
		return err
	}
	c.mayExist = false
	klog.FromContext(ctx).Error(err, "The outcome is not recorded yet; the operator will record it from the claim", "claim", c.name)
	return nil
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
