package konductor

import "context"

// A Once lets one holder at a time try a piece of work, until one has succeeded. The others then skip it.
type Once struct{ primitive }

// Once returns the Once with this name. It sends no request, and creates no object.
func (c *Client) Once(name string, options ...Option) Once {
	return Once{primitive{client: c, kind: onceKind, name: name, options: options}}
}

// Key returns the same Once for one piece of work, such as a release. Calls without a key all mean the same work.
// The rules for a key are those of [Semaphore.Key].
func (o Once) Key(key string) Once {
	o.key = &key
	return o
}

// Do returns nil when the work has succeeded, in this call or in another one. It waits for its turn, and calls work
// unless a success is recorded by then. In all else the rules are those of [Semaphore.Do].
//
// Do records a success if work returns nil while its context has not ended. Otherwise the next holder tries.
// Work can run again if its success cannot be recorded, so write it so that a second run does no harm.
//
//	err := client.Once("schema").Key(release).Do(ctx, migrate)
func (o Once) Do(ctx context.Context, work func(ctx context.Context, held *Held) error) error {
	return o.request(true).do(ctx, work)
}

// TryDo is like [Once.Do], but returns [ErrBusy] if its turn has not come now.
func (o Once) TryDo(ctx context.Context, work func(ctx context.Context, held *Held) error) error {
	return o.request(false).do(ctx, work)
}
