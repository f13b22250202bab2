package konductor

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"math"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

const longestRetryAfter = 30 // seconds

// A concurrencyLimit is how many requests may be in flight. The zero value allows any number. Each 429 halves the
// number. After the pause that the API server has asked for, it grows by one each second.
type concurrencyLimit struct {
	lowest    int
	growsFrom time.Time
}

func (l concurrencyLimit) at(now time.Time) int {
	if l.lowest == 0 {
		return math.MaxInt
	}
	return l.lowest + int(max(now.Sub(l.growsFrom), 0)/time.Second)
}

func (l concurrencyLimit) halved(inFlight, retryAfter int, now time.Time) concurrencyLimit {
	pause := time.Duration(min(max(retryAfter, 0), longestRetryAfter)) * time.Second
	return concurrencyLimit{max(min(l.at(now), inFlight)/2, 1), now.Add(pause)}
}

// A throttle keeps the requests of a client within its concurrencyLimit.
type throttle struct {
	first lane          // full while a request is first in line
	freed chan struct{} // wakes that request

	mu       sync.Mutex
	limit    concurrencyLimit
	inFlight int
}

func newThrottle() *throttle {
	return &throttle{first: lane{width: 1}, freed: make(chan struct{}, 1)}
}

// enter waits for the caller's turn. It also returns when ctx ends; the request then fails by itself.
func (t *throttle) enter(ctx context.Context) (leave func()) {
	if !t.first.take(ctx) {
		return func() {}
	}
	defer t.first.free()
	for !t.tryEnter() {
		select {
		case <-t.freed:
		case <-time.After(time.Second):
		case <-ctx.Done():
			return func() {}
		}
	}
	return t.leave
}

func (t *throttle) tryEnter() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	hasRoom := t.inFlight < t.limit.at(time.Now())
	if hasRoom {
		t.inFlight++
	}
	return hasRoom
}

func (t *throttle) leave() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inFlight--
	select {
	case t.freed <- struct{}{}:
	default:
	}
}

func (t *throttle) slowDown(retryAfter int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.limit = t.limit.halved(t.inFlight, retryAfter, time.Now())
}

// isOverload says whether fewer requests would avoid this 429. Admission, the cache of a new CRD, and an API server
// that shuts down answer with 429 too, whatever the load is.
func isOverload(body []byte, retryAfter int) bool {
	// The API server's limits of its load always send Retry-After. Admission plugins do not.
	var object struct{ Kind string }
	if retryAfter == 0 && json.Unmarshal(body, &object) == nil && object.Kind == "Status" {
		return false
	}
	otherCauses := []string{"admission webhook", "storage is (re)initializing", "apiserver is shutting down"}
	return !slices.ContainsFunc(otherCauses, func(words string) bool { return bytes.Contains(body, []byte(words)) })
}

// A throttledTransport lies below client-go, which repeats a request after a 429 without telling its caller.
// Renewals never wait in it, but their 429s slow down all other requests.
type throttledTransport struct {
	next        http.RoundTripper
	throttle    *throttle
	forRenewals bool
}

func (t throttledTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t throttledTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if !t.forRenewals {
		defer t.throttle.enter(request.Context())()
	}
	response, err := t.next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusTooManyRequests {
		return response, err
	}
	body, err := takeBody(response)
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	if retryAfter, _ := strconv.Atoi(response.Header.Get("Retry-After")); isOverload(body, retryAfter) {
		t.throttle.slowDown(retryAfter)
	}
	// client-go would sleep past the deadline of a renewal, a report or a release. These have their own back-off.
	if request.Method == http.MethodPatch || request.Method == http.MethodDelete {
		response.Header.Del("Retry-After")
	}
	return response, nil
}
