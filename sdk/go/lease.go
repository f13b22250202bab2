package konductor

import (
	"context"
	"errors"

	"k8s.io/klog/v2"
)

// A Lease has one holder at a time. Each call makes a claim of its own, so it is not reentrant.
type Lease struct{ primitive }

// Lease returns the Lease of sync.konductor.io with this name. It sends no request, and creates no object.
func (c *Client) Lease(name string, options ...Option) Lease {
	return Lease{primitive{client: c, kind: leaseKind, name: name, options: options}}
}

// Do waits for the Lease, calls work, and releases the Lease. The rules are those of [Semaphore.Do].
func (l Lease) Do(ctx context.Context, work func(ctx context.Context, held *Held) error) error {
	return l.request(true).do(ctx, work)
}

// Lead takes part in a leader election, and calls lead each time this process becomes the leader.
//
// If the lead is lost or handed over, the context of lead ends. When lead has returned, Lead logs why, and waits for
// the Lease again. In all other cases Lead returns as [Lease.Do] does, for example when ctx ends.
//
//	lease := client.Lease("scheduler", konductor.WithTTL(30*time.Second))
//	err := lease.Lead(ctx, func(ctx context.Context, held *konductor.Held) error {
//		return serve(ctx) // until ctx ends
//	})
func (l Lease) Lead(ctx context.Context, lead func(ctx context.Context, held *Held) error) error {
	for {
		held, err := l.request(true).acquireToRun(ctx)
		if err != nil {
			return err
		}
		err = held.run(lead)
		// err can also be the loss of another claim that lead has held.
		if ctx.Err() != nil || !errors.Is(held.Release(), ErrLost) {
			return err
		}
		klog.FromContext(ctx).Info("No longer the leader", "reason", err.Error())
	}
}

// Acquire waits for the Lease. The rules are those of [Semaphore.Acquire].
func (l Lease) Acquire(ctx context.Context) (*Held, error) {
	return l.request(true).acquire(ctx)
}

// TryAcquire returns [ErrBusy] if the Lease is not free now. The rules are those of [Semaphore.TryAcquire].
func (l Lease) TryAcquire(ctx context.Context) (*Held, error) {
	return l.request(false).acquire(ctx)
}
