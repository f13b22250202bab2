package konductor

import "time"

// An Option changes the claims on a primitive, such as a Semaphore.
type Option func(*request)

// WithTTL sets how long a claim lives without a renewal: at least a second, and at most the object's spec.ttl.
// The default is the object's spec.ttl, or ten minutes.
//
// The work survives an outage of the API server of about a quarter of the TTL. A process that is killed keeps its
// place for up to one TTL, unless its Pod ends.
func WithTTL(ttl time.Duration) Option {
	return func(r *request) { r.ttl = ttl }
}

// WithPriority sets the priority of a claim. Higher priorities are served first. The default is the object's.
func WithPriority(priority int) Option {
	return func(r *request) { r.fields["priority"] = int64(priority) }
}

// WithHolder sets the name that people see, and that `kondctl lease transfer --to` takes.
// The default is the Pod's name, or else the host's name and the process ID. Equal names share no claim.
func WithHolder(name string) Option {
	return func(r *request) { r.fields["holder"], _ = unescape(name) }
}

// WithStopGrace sets how long the work has to stop if the claim cannot be renewed.
// The default is ten seconds. At most a third of the TTL counts.
func WithStopGrace(grace time.Duration) Option {
	return func(r *request) { r.stopGrace = max(grace, 0) }
}

// WithWaitTimeout limits the wait for the grant. Unlike a deadline of the context of Do, it does not limit the work.
// The error matches [context.DeadlineExceeded]. Zero is the default: no limit, or ten seconds for TryAcquire.
func WithWaitTimeout(timeout time.Duration) Option {
	return func(r *request) { r.waitTimeout = timeout }
}
