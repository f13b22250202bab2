package konductor

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"
)

// A RateLimit limits how often work starts, in all processes together. Units are used up, and never come back.
//
// The client draws units in batches, and hands them out in the order of the calls. All values of one client with the
// same name, key and options share their batches. In any span of time T, all processes together take at most
// burst + limit × (T + 6s) / per.
type RateLimit struct {
	primitive
	id      lineID
	refusal error // why no claim can be made
}

// RateLimit returns the RateLimit with this name. It sends no request, and creates no object.
func (c *Client) RateLimit(name string, options ...Option) RateLimit {
	return newRateLimit(primitive{client: c, kind: rateLimitKind, name: name, options: options})
}

func newRateLimit(p primitive) RateLimit {
	r := p.request(true)
	key, _ := r.fields["key"].(string)
	return RateLimit{p, lineID{name: p.name, key: key, fields: fmt.Sprint(r.fields)}, r.invalid}
}

// Key returns the same RateLimit for one key, such as a customer. The RateLimit must have spec.perKey.
// The rules for a key are those of [Semaphore.Key].
func (l RateLimit) Key(key string) RateLimit {
	l.key = &key
	return newRateLimit(l.primitive)
}

// Wait is WaitN(ctx, 1).
func (l RateLimit) Wait(ctx context.Context) error { return l.WaitN(ctx, 1) }

// WaitN returns nil when the rate allows n units. Start the work at once. As in golang.org/x/time/rate, it fails if ctx
// has ended, or if n is above the burst ([ErrRefused]), and it returns at once if n is 0.
// Unlike there, it does not foresee that the deadline of ctx is too early, but waits until then.
//
// The last caller that gives up withdraws the waiting claim. The rules for that, for outages and for a RateLimit that
// does not exist are those of [Semaphore.Acquire].
func (l RateLimit) WaitN(ctx context.Context, n int) error { return l.take(ctx, n, true) }

// TryN is like [RateLimit.WaitN], but returns [ErrBusy] if the rate does not allow n units now. [RetryAfter] may say
// when it does. TryN waits ten seconds for the operator's answer, and then returns [ErrNoAnswer].
func (l RateLimit) TryN(ctx context.Context, n int) error { return l.take(ctx, n, false) }

func (l RateLimit) take(ctx context.Context, n int, wait bool) error {
	switch {
	case l.refusal != nil:
		return l.named(l.refusal)
	case ctx.Err() != nil:
		return l.named(interrupted(ctx, nil))
	case n == 0:
		return nil
	}
	if err := checkUnits(n); err != nil {
		return l.named(err)
	}
	line := l.client.rateLine(l.id, l.primitive)
	if line.takeNow(n) {
		return nil
	}
	if !wait && line.delaysTries() {
		l.id.isForTries = true
		line = l.client.rateLine(l.id, l.primitive)
	}
	ctx, cancel := l.request(wait).limit(ctx)
	defer cancel()
	return line.take(ctx, n, wait)
}

const (
	largestCharge = 1_000_000_000
	largestPause  = 744 * time.Hour // no spec.maxPause is longer
)

// outlast returns the context for a report of what has happened already. It ends only some time after ctx.
func outlast(ctx context.Context) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-longer.Done():
		case <-time.After(patience):
			cancel(fmt.Errorf("%w within %v: %w", ErrNoAnswer, patience, context.Cause(ctx)))
		}
	})
	return longer, func() { stop(); cancel(nil) }
}

// Charge counts n units that the work has already spent, such as the tokens of an answer. It does not wait for the
// rate, but may put it into debt, which later callers wait for. Units that clients have drawn stay valid.
// remainder is the part of n beyond spec.maxDebt. With a key, the total and the key each count as many as fit, and
// remainder is the larger rest. If n is 0, Charge does nothing.
//
// Charge returns [ErrRefused] if n is negative, or if the RateLimit has no spec.maxDebt. It waits ten seconds for the
// operator's answer, or longer by [WithWaitTimeout]. If that time ends, the units were counted once or not at all.
// Concurrent charges share a claim. For that, a charge can be delayed by up to a second.
//
// The units are spent, so Charge also counts them if ctx has ended, and then returns no error for that.
// It continues for at most ten seconds after the end of ctx.
func (l RateLimit) Charge(ctx context.Context, n int) (remainder int, err error) {
	r := l.request(false)
	if n < 0 || n > largestCharge {
		r.refuse(because(ErrRefused, "n is %d, and a charge must be from 0 to %d", n, largestCharge))
	}
	if r.invalid != nil {
		return 0, l.named(r.invalid)
	}
	if n == 0 {
		return 0, nil
	}
	ctx, cancel := outlast(ctx)
	defer cancel()
	return l.client.charges.charge(ctx, chargeID{l.id, r.waitTimeout}, n, l.sendCharge)
}

// sendCharge makes one claim for n units.
func (l RateLimit) sendCharge(ctx context.Context, n int) (remainder int, err error) {
	r := l.withField("charge", int64(n)).request(false)
	if r.waitTimeout < patience { // a short wait for units must not lose charges
		r.waitTimeout = 0
	}
	err = r.ask(ctx, func(_ context.Context, g grant) error {
		g.stopWatching()
		remainder = g.state.Status.Remainder
		return nil
	})
	if errors.Is(err, errDeleted) {
		err = l.named(because(ErrNoAnswer, "the claim was gone before its answer was seen; the units may have been counted"))
	}
	return remainder, err
}

// Pause makes the RateLimit grant nothing for so long, as after a 429 with Retry-After. With [RateLimit.Key] it pauses
// only that key. Pause returns when the pause has begun. A pause lasts at least a second, and never shortens another.
//
// This client drops the units that it has drawn. Other clients use theirs for a second at most.
// Pause returns [ErrRefused] if d is not positive, or if spec.maxPause of the RateLimit is absent or shorter.
// It waits ten seconds for the operator's answer, and then returns [ErrNoAnswer].
// Like [RateLimit.Charge], it continues after the end of ctx.
func (l RateLimit) Pause(ctx context.Context, d time.Duration) error {
	ctx, cancel := outlast(ctx)
	defer cancel()
	return l.pause(ctx, d)
}

func (l RateLimit) pause(ctx context.Context, d time.Duration) error {
	r := l.withField("pause", max(d.Round(time.Millisecond), time.Second).String()).request(false)
	if d <= 0 {
		r.refuse(because(ErrRefused, "Pause needs a positive duration, not %v", d))
	}
	err := r.ask(ctx, func(_ context.Context, g grant) error {
		g.stopWatching()
		return nil
	})
	if err != nil {
		return err
	}
	for id, line := range l.client.rateLines.Range {
		// The name may be written with and without its namespace. To drop too much only wastes units.
		if id := id.(lineID); path.Base(id.name) == path.Base(l.name) && (l.key == nil || id.key == l.id.key) {
			line.(*rateLine).dropStock()
		}
	}
	return nil
}

// PauseRetryAfter is [RateLimit.Pause] for the value of an HTTP header Retry-After: seconds, also with a fraction, or a
// date, which it compares with this machine's clock. For 0 or a past date it does nothing.
// It returns [ErrRefused] if the value is empty, or names no time.
// For a time above spec.maxPause it pauses for spec.maxPause, and then returns [ErrRefused] too.
func (l RateLimit) PauseRetryAfter(ctx context.Context, value string) error {
	d, ok := parseRetryAfter(value, time.Now())
	if !ok {
		return l.named(because(ErrRefused, "Retry-After must be seconds or an HTTP date, not %.80q; if the response has no such header, use Pause", value))
	}
	if d == 0 {
		return nil
	}
	ctx, cancel := outlast(ctx)
	defer cancel()
	d = min(d, largestPause)
	err := l.pause(ctx, d)
	if !isDeniedFor(err, "PauseTooLong") {
		return err
	}
	// Only this second claim has the field, because the caller gets the denial of the first claim as its error.
	l.primitive = l.withField("truncate", true)
	if failed := l.pause(ctx, d); failed != nil {
		return fmt.Errorf("%w; the pause for spec.maxPause failed too: %w", err, failed)
	}
	return fmt.Errorf("%w; it is paused for spec.maxPause instead", err)
}
