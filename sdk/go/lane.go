package konductor

import (
	"context"
	"sync"
	"time"
)

// laneWidth is also the number of idle HTTP/1.1 connections that client-go keeps, so renewals reuse theirs.
const laneWidth = 25

// A lane limits the requests in flight, so that a thousand goroutines do not flood the API server.
type lane struct {
	width int
	slow  time.Duration // after this time a request no longer counts, so requests that hang stop no others

	mu       sync.Mutex
	inFlight int
	waiting  turnQueue[laneWaiter] // empty unless the lane is full
}

type laneWaiter struct {
	slot   chan struct{} // unbuffered, so a caller that gives up gets none
	gaveUp <-chan struct{}
}

// lanes keeps the kinds of requests apart: a renewal or a release never waits behind new claims.
type lanes struct{ creates, reads, releases, renewals *lane }

// newLanes lets new claims wait for a server that is slow: more requests would only make it slower.
// Claims that are held cannot wait, so at least 100 releases and 250 renewals begin each second.
func newLanes() lanes {
	with := func(slow time.Duration) *lane { return &lane{width: laneWidth, slow: slow} }
	return lanes{creates: with(requestTimeout), reads: with(requestTimeout), releases: with(time.Second / 4), renewals: with(time.Second / 10)}
}

// enter waits for the caller's turn. It also returns when ctx ends; the request then fails by itself.
func (l *lane) enter(ctx context.Context) (leave func()) {
	if !l.take(ctx) {
		return func() {}
	}
	free := sync.OnceFunc(l.free)
	timer := time.AfterFunc(l.slow, free)
	return func() {
		timer.Stop()
		free()
	}
}

// take waits for a slot, which lasts until free. It returns false if ctx ends first.
func (l *lane) take(ctx context.Context) bool {
	l.mu.Lock()
	if l.inFlight < l.width {
		l.inFlight++
		l.mu.Unlock()
		return true
	}
	w, t := laneWaiter{make(chan struct{}), ctx.Done()}, turnOf(ctx)
	l.waiting.push(w, t[:]...)
	l.mu.Unlock()
	select {
	case <-w.slot:
		return true
	case <-w.gaveUp:
		return false
	}
}

func (l *lane) free() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for !l.waiting.isEmpty() {
		w := l.waiting.pop()
		select {
		case w.slot <- struct{}{}:
			return
		case <-w.gaveUp:
		}
	}
	l.inFlight--
}
