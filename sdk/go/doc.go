// Package konductor holds Konductor's Semaphores, Leases, Pools and RWLocks, runs work under a Once, takes units of a
// RateLimit, and waits for Windows, Barriers and Gates. [Client.Custom] serves a third party's kind, and the
// package konductortest has a fake for unit tests.
//
//	client, err := konductor.NewClient(config, "team-a")
//	if err != nil {
//		return err
//	}
//	return client.Semaphore("api-quota").Do(ctx, 1, func(ctx context.Context, held *konductor.Held) error {
//		return upload(ctx, held.Token())
//	})
//
// Do waits for one permit, renews the permit while the function runs, and releases it when the function returns or
// panics. The number is what this call takes. The limit is set in the Semaphore object.
//
// # When the claim is lost
//
// A claim is lost if it cannot be renewed, if somebody deletes it, or if its holder is asked to leave. The function's
// context then ends with a cause that matches [ErrLost], and Do returns that even if the function succeeds.
// Unless somebody deleted the claim, the context ends before another holder can start.
//
// Go cannot stop a function, so the function must respect its context. A process can also be frozen for longer than
// the TTL. So call [Held.Check] before each step, and pass [Held.Token] to what you protect.
//
// # The holder
//
// If the client logs in with a token that is bound to a Pod, each claim names that Pod, is created in the Pod's
// namespace, and is released when the Pod finishes or is deleted. Otherwise each claim names the user. Unlike kondctl,
// the client ignores the variables POD_NAME and POD_UID. A claim always expires if it is not renewed, even while its
// Pod is running.
//
// # Limits
//
// Each call opens its own watch. The client sends at most 25 requests at a time for each of create, read, release and
// renew. Further requests wait in the client, but it can always start 100 releases and 250 renewals a second.
//
// If a connection fails without being closed, client-go needs up to 45 seconds to notice. Renewals use separate
// connections and continue during that time, but watches and releases do not.
//
// The package is tested on Linux, and also builds for macOS and Windows. Only on Linux and macOS does its clock keep
// counting while the machine is suspended.
//
// # Logging
//
// The package logs to the logger of the context (klog.FromContext), as client-go does. It logs a wait that lasts
// for ten seconds, and errors that it does not return.
package konductor
