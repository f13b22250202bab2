package konductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

// A Window lets work start only at allowed times. Nobody holds it, and it never stops work that has started.
//
// Each call requests a grant, and uses none that is older than five seconds. No call relies on the Window's stored
// phase, which is out of date while no operator runs.
type Window struct{ primitive }

// Window returns the Window with this name. It sends no request, and creates no object.
func (c *Client) Window(name string, options ...Option) Window {
	return Window{primitive{client: c, kind: windowKind, name: name, options: options}}
}

// Wait returns nil when the Window is open. Start the work at once. The rules for giving up, for outages and for a
// Window that does not exist are those of [Semaphore.Acquire].
func (w Window) Wait(ctx context.Context) error {
	_, err := w.request(true).take(ctx)
	return err
}

// Try is like [Window.Wait], but returns [ErrBusy] if the Window is closed now. [RetryAfter] then says when it opens,
// unless it will not open by itself. Try waits ten seconds for the operator's answer, and then returns [ErrNoAnswer].
// It returns [ErrRefused] at once if the Window's spec is invalid.
func (w Window) Try(ctx context.Context) error {
	_, err := w.request(false).take(ctx)
	return err
}

// Pass is like [Window.Wait], and also returns when the Window closes, by the API server's clock. That is the zero time
// if the Window never closes by itself. Pass sends one more request than Wait, and returns [ErrRefused] if you may not
// get the Window.
func (w Window) Pass(ctx context.Context) (closesAt time.Time, err error) {
	return w.request(true).pass(ctx)
}

// TryPass is like [Window.Try], and returns the same time as [Window.Pass].
func (w Window) TryPass(ctx context.Context) (closesAt time.Time, err error) {
	return w.request(false).pass(ctx)
}

// pass reads the Window after the grant, because the operator writes the Window's status before it publishes a grant.
func (r *request) pass(ctx context.Context) (closesAt time.Time, err error) {
	err = r.ask(ctx, func(ctx context.Context, g grant) error {
		g.stopWatching()
		var window *state
		err := retry(ctx, func(ctx context.Context) (err error) {
			window, err = g.claim.target.primitive().get(ctx)
			return err
		})
		if err != nil {
			return fmt.Errorf("reading when it closes: %w", err)
		}
		if closesAt, err = closingTime(window); err != nil {
			return err
		}
		return r.checkAge(g, clock.Now())
	})
	if err != nil {
		return time.Time{}, err
	}
	return closesAt, nil
}

// errChanged ends a claim, but not the request: the next claim shows what applies now.
var errChanged = errors.New("it has closed or changed since the grant")

// closingTime reads the status of a Window that has just granted a claim.
func closingTime(window *state) (time.Time, error) {
	if !window.exists() {
		return time.Time{}, errChanged
	}
	if stored := window.condition("StatusStored"); stored.Status == "False" {
		return time.Time{}, because(ErrRefused, "its status does not show when it closes: %v", stored)
	}
	isUndecidable := window.condition("Ready").Status == "False" && window.condition("Stalled").Status == "True"
	if isUndecidable || window.Status.Phase != phaseOpen || window.Status.ObservedGeneration != window.Metadata.Generation {
		return time.Time{}, errChanged
	}
	until, _ := window.Status.Until.(string)
	closesAt, _ := time.Parse(time.RFC3339, until) // the zero time if it is absent
	return closesAt, nil
}
