package konductor

import (
	"context"
	"time"
)

// A Semaphore limits how many holders work at the same time. Each call makes a claim of its own, so goroutines of one
// process are separate holders.
type Semaphore struct{ primitive }

// Semaphore returns the Semaphore with this name. It sends no request, and creates no object.
func (c *Client) Semaphore(name string, options ...Option) Semaphore {
	return Semaphore{primitive{client: c, kind: semaphoreKind, name: name, options: options}}
}

// Key returns the same Semaphore for one key, such as a customer. The Semaphore must have spec.perKey.
// A key is a text of 1 to 253 bytes in UTF-8. Blanks at its ends do not count, as in kondctl.
// A key with a variable that nothing has expanded, such as "app-$RELEASE", is refused with [ErrRefused].
// Write "verbatim:" before a key that may have such a text; the prefix is not stored.
//
//	err := client.Semaphore("sync").Key("customer-42").Do(ctx, 1, syncCustomer)
func (s Semaphore) Key(key string) Semaphore {
	s.key = &key
	return s
}

// WorkCreated returns the same Semaphore for work that was created at this time, such as that of its commit.
// If newer work of a key displaces older work (spec.perKey.whenBusy), a retry then does not count as newer: it gets
// [ErrRefused]. By default work is as old as its claim. A time in the future, or without [Semaphore.Key], is refused.
//
//	err := client.Semaphore("deploy").Key("main").WorkCreated(commit.Time).Do(ctx, 1, deploy)
func (s Semaphore) WorkCreated(created time.Time) Semaphore {
	const clockSkew = time.Minute
	return Semaphore{s.withOption(func(r *request) {
		switch now := time.Now(); {
		case created.UnixMicro() <= 0:
			r.refuse(because(ErrRefused, "WorkCreated has %s, which is not after the start of 1970: is it set?", timestamp(created)))
		case created.After(now.Add(clockSkew)):
			r.refuse(because(ErrRefused, "WorkCreated has %s, which is in the future; it is %s now", timestamp(created), timestamp(now)))
		case r.key == nil:
			r.refuse(because(ErrRefused, "WorkCreated orders the work of one key: call Key too"))
		}
		r.annotations["sync.konductor.io/work-created"] = timestamp(created)
	})}
}

// Do waits for n permits, calls work, and releases them when work returns or panics.
//
// The context of work ends with ctx, or when the claim is lost. The claim is renewed until work returns, also after
// ctx has ended. Do returns the error of work. If the claim was lost, the error matches [ErrLost] too, even if work
// succeeded. A release that fails is only logged: the claim then ends with its TTL.
//
// If work returns an error or panics, the holder has failed, which counts for spec.pauseAfterFailures. It has neither
// failed nor succeeded if its context has ended, or if the error matches [context.Canceled] or [ErrLost].
func (s Semaphore) Do(ctx context.Context, n int, work func(ctx context.Context, held *Held) error) error {
	return s.withUnits(n).request(true).do(ctx, work)
}

// Acquire waits for n permits. The caller must use [Held.Context] for the work, and call [Held.Release].
// ctx limits only the wait. If it ends, Acquire withdraws the claim. That can take 20 seconds
// if the API server does not answer.
//
// Acquire waits through outages. It waits 30 seconds for a Semaphore that does not exist yet, and then returns
// [ErrNotFound]. If n is above the limit, it returns [ErrRefused].
//
//	held, err := client.Semaphore("api-quota").Acquire(ctx, 1)
//	if err != nil {
//		return err
//	}
//	err = upload(held.Context(), held.Token())
//	return errors.Join(err, held.Release())
func (s Semaphore) Acquire(ctx context.Context, n int) (*Held, error) {
	return s.withUnits(n).request(true).acquire(ctx)
}

// TryAcquire is like [Semaphore.Acquire], but returns [ErrBusy] if the permits are not free now.
// It waits ten seconds for the operator's answer, and then returns [ErrNoAnswer].
func (s Semaphore) TryAcquire(ctx context.Context, n int) (*Held, error) {
	return s.withUnits(n).request(false).acquire(ctx)
}
