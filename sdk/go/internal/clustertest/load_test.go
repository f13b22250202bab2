package clustertest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	konductor "konductor.io/sdk/go"
)

func TestLongThousandGoroutinesSendFewRequestsAtOnce(t *testing.T) {
	w := newWorld(t)
	w.ctx = t.Context() // on a busy machine this takes longer than a world allows
	w.create(home, "Semaphore", `"permits": 0`)
	var creates, tooMany atomic.Int32
	semaphore := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if r.Method == http.MethodPost {
			defer creates.Add(-1)
			if creates.Add(1) > 100 { // 25, and those that are sent again after a timeout
				tooMany.Add(1)
			}
		}
		return server.RoundTrip(r)
	}).Semaphore(w.name)

	for _, permits := range []int32{1000, 5} {
		w.patch("semaphores", w.name, fmt.Sprint(`"permits": `, permits))
		var holders, grants atomic.Int32
		began, isFull := time.Now(), make(chan struct{})
		w.must(inParallel(1000, func() error {
			return semaphore.Do(w.ctx, 1, func(ctx context.Context, _ *konductor.Held) error {
				defer holders.Add(-1)
				if holders.Add(1) > permits {
					return errors.New("the limit is exceeded")
				}
				if grants.Add(1) == permits {
					close(isFull)
				}
				select {
				case <-isFull:
				case <-ctx.Done():
				}
				return ctx.Err()
			})
		}))
		w.Logf("on %d permits: %v", permits, time.Since(began))
		w.wantEqual(tooMany.Load(), int32(0))
		w.wantClaims("permits", 0)
	}
}

func TestFreeLeasePassesTheCallsForASemaphore(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Lease", ``)
	crowdCtx, dismiss := context.WithCancel(w.ctx)
	defer dismiss()
	var creates atomic.Int32
	pace := time.Tick(100 * time.Millisecond)
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if !strings.Contains(r.URL.Path, "/permits") {
			return server.RoundTrip(r)
		}
		creates.Add(1)
		select {
		case <-pace:
		case <-crowdCtx.Done():
		}
		return &http.Response{StatusCode: http.StatusBadRequest, Body: http.NoBody}, nil
	})
	crowd := start(func() error {
		return inParallel(400, func() error { return client.Semaphore(w.name).Do(crowdCtx, 1, nothing) })
	})
	w.until("the calls queue up", func() bool { return creates.Load() > 30 })
	w.must(client.Lease(w.name).Do(w.ctx, nothing))
	if n := creates.Load(); n > 350 {
		w.Errorf("the Lease came after %d calls", n)
	}
	dismiss()
	_ = crowd() // each was refused or cancelled
}

func TestTryOfARatePassesACallerWithoutAnAnswer(t *testing.T) {
	w := newWorld(t)
	w.create(home, "RateLimit", `"limit": 1, "per": "1h", "burst": 2`)
	var isHeldUp atomic.Bool
	tried := make(chan struct{})
	rate := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if strings.HasSuffix(r.URL.Path, "/ratelimitclaims") && !isHeldUp.Swap(true) {
			<-tried
		}
		return server.RoundTrip(r)
	}).RateLimit(w.name)
	ctx, cancel := context.WithCancel(w.ctx)
	waiter := start(func() error { return rate.WaitN(ctx, 2) })
	w.until("the first claim is on its way", isHeldUp.Load)
	err := rate.TryN(w.ctx, 1)
	close(tried)
	cancel()
	w.must(err)
	w.wantError(waiter(), context.Canceled)
}

func TestThreeSeatsServeFortyHolders(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 40, "ttl": "30s"`)
	semaphore := w.user().Semaphore(w.name)
	var grants atomic.Int32
	isOver := make(chan struct{})
	w.must(inParallel(40, func() error {
		return semaphore.Do(w.ctx, 1, func(ctx context.Context, _ *konductor.Held) error {
			if grants.Add(1) == 40 {
				time.AfterFunc(21*time.Second, func() { close(isOver) }) // work stops sooner without a renewal
			}
			select {
			case <-isOver:
			case <-ctx.Done():
			}
			return ctx.Err()
		})
	}))
	w.wantClaims("permits", 0)
}
