package clustertest

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	konductor "konductor.io/sdk/go"
)

var errCut = errors.New("the test has cut the connection")

func answer(code int, body string) (*http.Response, error) {
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(body))}, nil
}

// loseAnswer lets the API server execute the request.
func loseAnswer(r *http.Request, server http.RoundTripper) (*http.Response, error) {
	if response, err := server.RoundTrip(r); err == nil {
		response.Body.Close()
	}
	return nil, errCut
}

func TestLostAnswersMakeNoSecondClaimAndNoLoss(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 2`)
	var seen sync.Map
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if _, isAgain := seen.LoadOrStore(verbOf(r), true); !isAgain {
			return loseAnswer(r, server)
		}
		return server.RoundTrip(r)
	})
	held := w.hold(client.Semaphore(w.name))
	w.wantClaims("permits", 1)
	w.must(held.Release())
	w.wantClaims("permits", 0)
}

// chargeWithLostAnswer checks that a charge counts once, if its create fails after meanwhile. It returns Charge's error.
func (w *world) chargeWithLostAnswer(meanwhile func()) error {
	w.create(home, "RateLimit", `"limit": 1, "per": "1h", "maxDebt": 10`)
	var isAgain atomic.Bool
	rate := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) != "POST ratelimitclaims" || isAgain.Swap(true) {
			return server.RoundTrip(r)
		}
		defer meanwhile()
		return loseAnswer(r, server)
	}).RateLimit(w.name, konductor.WithWaitTimeout(time.Minute))
	_, err := rate.Charge(w.ctx, 3)
	w.wantRetryAfter(rate.TryN(w.ctx, 1), 3*time.Hour)
	return err
}

func TestChargeCountsOnceAfterALostAnswer(t *testing.T) {
	w := newWorld(t)
	w.must(w.chargeWithLostAnswer(func() { w.untilPhase("ratelimitclaims", "Granted") }))
}

func TestLongOutageRepeatsNoCharge(t *testing.T) {
	w := newWorld(t)
	w.wantError(w.chargeWithLostAnswer(func() {
		w.until("the operator has deleted the claim", func() bool { return len(w.claims("ratelimitclaims")) == 0 })
	}), konductor.ErrNoAnswer)
}

func TestClaimWithoutAnAnswerIsWithdrawn(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	client := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "POST permits" {
			defer cancel()
			return loseAnswer(r, server)
		}
		return server.RoundTrip(r)
	})
	w.wantError(client.Semaphore(w.name).Do(ctx, 1, nothing), context.Canceled)
	w.until("no claim is left", func() bool { return len(w.claims("permits")) == 0 })
}

func TestCreateThatArrivesAfterTheFirstDeleteIsWithdrawn(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	late := make(chan *http.Request, 1)
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "POST permits" {
			cancel()
			late <- r.Clone(w.ctx)
			return nil, errCut
		}
		response, err := server.RoundTrip(r)
		if verbOf(r) == "DELETE permits" && len(late) > 0 {
			loseAnswer(<-late, server)
			w.wantClaims("permits", 1)
		}
		return response, err
	})
	w.wantError(client.Semaphore(w.name).Do(ctx, 1, nothing), context.Canceled)
	w.wantClaims("permits", 0)
}

func TestPodIsRecognizedAfterARefusedReview(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	var hasStarted atomic.Bool
	client := w.client(podToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if !hasStarted.Load() {
			return answer(http.StatusForbidden, "")
		}
		return server.RoundTrip(r)
	})
	w.wantError(client.Semaphore(w.name).Do(w.ctx, 1, nothing), konductor.ErrRefused)
	hasStarted.Store(true)
	w.hold(client.Semaphore(w.name))
	if pod := text(w.untilPhase("permits", "Granted"), "spec", "pod", "name"); pod != "pod-a" {
		w.Errorf("the claim names the Pod %q", pod)
	}
}

func TestWorkThatOutlastsItsClaimIsLogged(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	logger := ktesting.NewLogger(ktesting.NopTL{}, ktesting.NewConfig(ktesting.BufferLogs(true)))
	log := logger.GetSink().(ktesting.Underlier).GetBuffer()
	err := w.user().Semaphore(w.name).Do(klog.NewContext(w.ctx, logger), 1, func(_ context.Context, held *konductor.Held) error {
		w.must(w.api(home, "permits").Delete(w.ctx, held.Claim().Name, metav1.DeleteOptions{}))
		w.until("it is logged", func() bool { return strings.Contains(log.String(), "has not ended by its deadline") })
		return nil
	})
	w.wantError(err, konductor.ErrLost)
}

func TestWorksWithoutWatches(t *testing.T) {
	for name, code := range map[string]int{"forbidden": http.StatusForbidden, "too old": http.StatusGone, "ends at once": http.StatusOK} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.create(home, "Semaphore", `"permits": 0`)
			client := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
				if verbOf(r) == "WATCH permits" {
					return answer(code, "")
				}
				return server.RoundTrip(r)
			})
			result := start(func() error {
				return client.Semaphore(w.name).Do(w.ctx, 1, func(ctx context.Context, held *konductor.Held) error {
					return w.api(home, "permits").Delete(ctx, held.Claim().Name, metav1.DeleteOptions{})
				})
			})
			w.untilPhase("permits", "Pending")
			w.patch("semaphores", w.name, `"permits": 1`)
			w.wantError(result(), konductor.ErrLost, "somebody deleted") // only the release finds that out
		})
	}
}

func TestContextEndsBeforeTheNextHolderStarts(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	var isSilent atomic.Bool
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if isSilent.Load() {
			<-r.Context().Done()
			return nil, r.Context().Err()
		}
		return server.RoundTrip(r)
	})
	held := w.hold(client.Semaphore(w.name, konductor.WithTTL(6*time.Second)))
	isSilent.Store(true)
	w.hold(w.user().Semaphore(w.name))
	w.wantError(context.Cause(held.Context()), konductor.ErrLost)
	if left := time.Until(held.Deadline()); left > 0 {
		w.Errorf("%v are left", left)
	}
	w.wantError(held.Release(), konductor.ErrLost, "kubectl delete", held.Claim().Name)
}

// A mortalConn swallows what is written to it once *era has changed.
type mortalConn struct {
	net.Conn
	born int32
	era  *atomic.Int32
}

func (c mortalConn) Write(data []byte) (int, error) {
	if c.era.Load() != c.born {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

func TestLongHoldOutlivesDeadConnections(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1, "ttl": "15s"`)
	var era atomic.Int32
	w.config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return mortalConn{conn, era.Load(), &era}, err
	}
	held := w.hold(w.user().Semaphore(w.name, konductor.WithStopGrace(0)))
	for range 2 { // the second time a connection for renewals exists
		era.Add(1)
		deadline := held.Deadline()
		w.until("it is renewed", func() bool {
			w.must(held.Check())
			return held.Deadline().Sub(deadline) > time.Second
		})
	}
}

func TestWaitingClaimIsRenewedForTheSemaphoresTTL(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 0, "ttl": "9s"`)
	semaphore := w.user().Semaphore(w.name, konductor.WithTTL(time.Hour))
	var name string
	result := start(func() error {
		return semaphore.Do(w.ctx, 1, func(_ context.Context, held *konductor.Held) error {
			name = held.Claim().Name
			return nil
		})
	})
	first := w.untilPhase("permits", "Pending")
	w.until("more than its TTL is over", func() bool { return time.Since(first.GetCreationTimestamp().Time) > 11*time.Second })
	w.patch("semaphores", w.name, `"permits": 1`)
	if w.must(result()); name != first.GetName() {
		w.Errorf("%s lost its place to %s", first.GetName(), name)
	}
}

func TestExpiredWaitingClaimAsksAgain(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 0, "ttl": "1s"`)
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "PATCH permits" {
			return nil, errCut
		}
		return server.RoundTrip(r)
	})
	ctx, cancel := context.WithCancel(w.ctx)
	result := start(func() error { return client.Semaphore(w.name).Do(ctx, 1, nothing) })
	first := w.untilPhase("permits", "Pending")
	w.until("a new claim has replaced it", func() bool {
		claims := w.claims("permits")
		return len(claims) == 1 && claims[0].GetName() != first.GetName()
	})
	cancel()
	w.wantError(result(), context.Canceled)
}

func TestGrantAfterALongWaitHasHalfOfItsTTL(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 0, "ttl": "9s"`)
	semaphore := w.client(podToken, "", nil).Semaphore(w.name) // a Pod renews no waiting claim
	var deadline time.Time
	result := start(func() error {
		return semaphore.Do(w.ctx, 1, func(_ context.Context, held *konductor.Held) error {
			deadline = held.Deadline()
			return nil
		})
	})
	w.untilPhase("permits", "Pending")
	time.Sleep(5 * time.Second)
	opened := time.Now()
	w.patch("semaphores", w.name, `"permits": 1`)
	if w.must(result()); deadline.Sub(opened) < 8*time.Second {
		w.Errorf("only %v were left", deadline.Sub(opened))
	}
}

func TestGrantThatComesTooSlowlyIsGivenBack(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 0, "ttl": "8s"`)
	client := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "PATCH permits" {
			defer time.Sleep(4100 * time.Millisecond)
		}
		return server.RoundTrip(r)
	})
	result := start(func() error { return client.Semaphore(w.name).Do(w.ctx, 1, nothing) })
	w.untilPhase("permits", "Pending")
	time.Sleep(3 * time.Second)
	w.patch("semaphores", w.name, `"permits": 1`)
	w.wantError(result(), konductor.ErrNoAnswer, "too slow")
	w.until("no claim is left", func() bool { return len(w.claims("permits")) == 0 })
}

func TestMissingCRDsAreNamed(t *testing.T) {
	w := newWorld(t)
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		r = r.Clone(r.Context())
		r.URL.Path = strings.Replace(r.URL.Path, "sync.konductor.io/v1", "sync.konductor.io/v0", 1)
		return server.RoundTrip(r)
	})
	for _, err := range []error{client.Semaphore(w.name).Do(w.ctx, 1, nothing), client.Gate(w.name).Wait(w.ctx)} {
		if err == nil || !strings.Contains(err.Error(), "CRDs installed") {
			w.Errorf("got %v", err)
		}
	}
}
