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
	slots chan struct{}
	slow  time.Duration // after this time a request no longer counts, so requests that hang stop no others
}

// lanes keeps the kinds of requests apart: a renewal or a release never waits behind new claims.
type lanes struct{ creates, reads, releases, renewals lane }

// newLanes lets new claims wait for a server that is slow: more requests would only make it slower.
// Claims that are held cannot wait, so at least 100 releases and 250 renewals begin each second.
func newLanes() lanes {
	with := func(slow time.Duration) lane { return lane{make(chan struct{}, laneWidth), slow} }
	return lanes{creates: with(requestTimeout), reads: with(requestTimeout), releases: with(time.Second / 4), renewals: with(time.Second / 10)}
}

// enter waits for the caller's turn. It also returns when ctx ends; the request then fails by itself.
func (l lane) enter(ctx context.Context) (leave func()) {
	select {
	case l.slots <- struct{}{}:
	case <-ctx.Done():
		return func() {}
	}
	free := sync.OnceFunc(func() { <-l.slots })
	timer := time.AfterFunc(l.slow, free)
	return func() {
		timer.Stop()
		free()
	}
}
