package konductor

import "context"

// An RWLock is held by one writer, or by any number of readers. Its methods ask as a writer; see [RWLock.Reader].
//
// Do not take the lock again while you hold it: if a writer waits between your two claims, all three wait for ever.
type RWLock struct{ primitive }

// RWLock returns the RWLock with this name. It sends no request, and creates no object.
func (c *Client) RWLock(name string, options ...Option) RWLock {
	return RWLock{primitive{client: c, kind: rwLockKind, name: name, options: options}.withField("mode", "Write")}
}

// Reader returns the same RWLock for a holder that shares it with other readers.
//
//	err := client.RWLock("data").Reader().Do(ctx, report)
func (l RWLock) Reader() RWLock { return RWLock{l.withField("mode", "Read")} }

// Do waits for the lock, calls work, and releases the lock. The rules are those of [Semaphore.Do].
func (l RWLock) Do(ctx context.Context, work func(ctx context.Context, held *Held) error) error {
	return l.request(true).do(ctx, work)
}

// Acquire waits for the lock. The rules are those of [Semaphore.Acquire].
func (l RWLock) Acquire(ctx context.Context) (*Held, error) {
	return l.request(true).acquire(ctx)
}

// TryAcquire returns [ErrBusy] if the lock is not free now. The rules are those of [Semaphore.TryAcquire].
func (l RWLock) TryAcquire(ctx context.Context) (*Held, error) {
	return l.request(false).acquire(ctx)
}
