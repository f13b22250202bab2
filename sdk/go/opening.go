package konductor

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// wait waits until a Barrier or Gate exists, and judge ends the wait.
func (c *Client) wait(ctx context.Context, k Kind, name string, judge func(*state) verdict) error {
	ctx = withTurn(ctx, turn{"wait", k.singular() + " " + name})
	return c.with(ctx, k, name, func(ctx context.Context, t target) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		f := t.primitive().follow(ctx, nil)
		s, err := f.until(ctx, func(u update, _ time.Duration) verdict { return judgeExistence(u.state) })
		if err != nil {
			return err
		}
		return f.untilOpen(ctx, s.Metadata.UID, judge)
	})
}

// untilOpen waits for the primitive with this UID, and not for a later one of its name.
func (f *feed) untilOpen(ctx context.Context, uid types.UID, judge func(*state) verdict) error {
	_, err := f.until(ctx, func(u update, _ time.Duration) verdict {
		if !u.state.is(uid) {
			return over(because(ErrNotFound, "it was deleted during the wait"))
		}
		return judge(u.state)
	})
	return err
}

func judgeExistence(s *state) verdict {
	if !s.exists() {
		return waiting(because(ErrNotFound, "create it, or check the name and the namespace"))
	}
	return over(nil)
}

func judgePhase(s *state, isOpen bool) verdict {
	switch ready := s.condition("Ready"); {
	case isOpen:
		return over(nil)
	case s.Status.Phase == phaseFailed:
		return over(because(ErrFailed, "%v", s.condition("Failed")))
	case ready.Status == "False":
		return waiting(errors.New("it is not ready: " + ready.String()))
	case s.Status.Phase == "":
		return waiting(errNoOperator)
	}
	return waiting(errors.New(s.condition("Open").String()))
}
