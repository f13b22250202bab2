package konductortest

import "time"

// A Window is a Window of a [Fake]. It has no ranges: the test opens and closes it.
type Window struct {
	queue *Queue
	rules *windowRules
}

// Open lets all calls pass, also those that wait.
func (w *Window) Open() { w.set(windowRules{}) }

// OpenFor opens the Window for so long, on the real clock. konductor.Window.Pass returns the time of the closing.
func (w *Window) OpenFor(d time.Duration) {
	require(d > 0, "OpenFor needs a positive duration, not %v", d)
	w.set(windowRules{closesAt: time.Now().Add(d)})
}

// Close closes the Window until the test calls Open.
func (w *Window) Close() { w.set(windowRules{staysClosed: true}) }

// CloseFor closes the Window for so long, on the real clock. konductor.RetryAfter reports the time that is left.
func (w *Window) CloseFor(d time.Duration) {
	require(d > 0, "CloseFor needs a positive duration, not %v", d)
	w.set(windowRules{opensAt: time.Now().Add(d)})
}

// Waiting returns how many claims wait.
func (w *Window) Waiting() int { return w.queue.Waiting() }

func (w *Window) set(r windowRules) {
	w.queue.fake.mu.Lock()
	defer w.queue.fake.mu.Unlock()
	r.window = w.rules.window
	*w.rules = r
	w.queue.decide()
}

// The zero value of windowRules is open.
type windowRules struct {
	leaseRules
	staysClosed bool
	opensAt     time.Time
	closesAt    time.Time // zero: never
	window      *object
}

func (r *windowRules) obstacle(_ *claim, _ []*claim, now time.Time) *obstacle {
	hasClosed := !r.closesAt.IsZero() && !now.Before(r.closesAt)
	if !r.staysClosed && !hasClosed && !now.Before(r.opensAt) {
		return nil
	}
	return &obstacle{verdict: verdict{"ClosedByOverride", "it is closed by its override"}, lasts: max(r.opensAt.Sub(now), 0)}
}

// grant writes the Window's status, which the client reads only after a grant.
func (r *windowRules) grant(*claim, []*claim, time.Time) bool {
	status := fields{"phase": "Open"}
	if !r.closesAt.IsZero() {
		status["until"] = r.closesAt.UTC().Format(time.RFC3339)
	}
	r.window.setStatus(status)
	return false
}
