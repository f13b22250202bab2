package konductor

import "context"

// A Pool gives each holder its own items of a list. [Held.Item] and [Held.Items] say which.
type Pool struct{ primitive }

// Pool returns the Pool with this name. It sends no request, and creates no object.
func (c *Client) Pool(name string, options ...Option) Pool {
	return Pool{primitive{client: c, kind: poolKind, name: name, options: options}}
}

// Do waits for n items, calls work, and releases them. The rules are those of [Semaphore.Do].
//
//	err := client.Pool("accounts").Do(ctx, 1, func(ctx context.Context, held *konductor.Held) error {
//		return runTests(ctx, held.Item())
//	})
func (p Pool) Do(ctx context.Context, n int, work func(ctx context.Context, held *Held) error) error {
	return p.withUnits(n).request(true).do(ctx, work)
}

// Acquire waits for n items. The rules are those of [Semaphore.Acquire].
func (p Pool) Acquire(ctx context.Context, n int) (*Held, error) {
	return p.withUnits(n).request(true).acquire(ctx)
}

// TryAcquire returns [ErrBusy] if n items are not free now. The rules are those of [Semaphore.TryAcquire].
func (p Pool) TryAcquire(ctx context.Context, n int) (*Held, error) {
	return p.withUnits(n).request(false).acquire(ctx)
}
