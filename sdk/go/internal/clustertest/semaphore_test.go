package clustertest

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	konductor "konductor.io/sdk/go"
)

func TestGoroutinesKeepTheLimit(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 5`)
	semaphore := w.client(podToken, "", nil).Semaphore(w.name)
	var inUse atomic.Int32
	var results []func() error
	for range 8 {
		results = append(results, start(func() error {
			return semaphore.Do(w.ctx, 2, func(context.Context, *konductor.Held) error {
				defer inUse.Add(-2)
				if n := inUse.Add(2); n > 5 {
					w.Errorf("%d permits are in use", n)
				}
				time.Sleep(100 * time.Millisecond)
				return nil
			})
		}))
	}
	for _, result := range results {
		w.must(result())
	}
	w.wantClaims("permits", 0)
}

func TestFreeSemaphoreCostsTwoWritesAndAWatch(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	var mu sync.Mutex
	var verbs []string
	// A Pod, because a user also reads the Semaphore if the machine is slow.
	semaphore := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		mu.Lock()
		verbs = append(verbs, verbOf(r))
		mu.Unlock()
		return server.RoundTrip(r)
	}).Semaphore(w.name)
	w.must(semaphore.Do(w.ctx, 1, nothing))
	w.must(semaphore.Do(w.ctx, 1, nothing))
	once := []string{"POST permits", "WATCH permits", "DELETE permits"}
	if want := slices.Concat([]string{"POST selfsubjectreviews"}, once, once); !slices.Equal(verbs, want) {
		w.Errorf("got %q, want %q", verbs, want)
	}
}

func TestPodAndUserHoldUnderTheGuardsAndAcrossNamespaces(t *testing.T) {
	for _, who := range []string{"pod", "user"} {
		for where, namespace := range map[string]string{"home": home, "elsewhere": elsewhere} {
			t.Run(who+" "+where, func(t *testing.T) {
				w := newWorld(t)
				w.create(namespace, "Semaphore", `"permits": 1, "allowedNamespaces": {"from": "All"}`)
				client := w.user()
				if who == "pod" {
					client = w.client(podToken, "", nil)
				}
				held := w.hold(client.Semaphore(namespace+"/"+w.name, konductor.WithTTL(15*time.Second)))
				w.until("it is renewed", func() bool { return text(w.claims("permits")[0], "spec", "renewTime") != "" })
				claim := w.claims("permits")[0]
				isPods := text(claim, "spec", "pod", "name") == "pod-a" && len(claim.GetOwnerReferences()) == 1
				isUsers := strings.HasSuffix(claim.GetAnnotations()["sync.konductor.io/user"], ":ci")
				if isPods != (who == "pod") || isUsers != (who == "user") || held.Claim().String() != home+"/"+claim.GetName() {
					w.Errorf("%v is %v", held.Claim(), claim)
				}
				w.must(held.Release())
				w.wantClaims("permits", 0)
			})
		}
	}
}

func TestErrorsSayWhyAndLeaveNoClaim(t *testing.T) {
	w := newWorld(t)
	client := w.user()
	semaphore := client.Semaphore(w.name, konductor.WithWaitTimeout(time.Minute))
	try := func(s konductor.Semaphore, n int) error {
		_, err := s.TryAcquire(w.ctx, n)
		return err
	}
	w.wantError(try(semaphore, 1), konductor.ErrNotFound, home+"/"+w.name)
	w.create(elsewhere, "Semaphore", `"permits": 1`)
	w.wantError(try(client.Semaphore(elsewhere+"/"+w.name), 1), konductor.ErrNotFound)
	w.wantError(try(w.client(userToken, elsewhere, nil).Semaphore(w.name), 1), konductor.ErrRefused, "konductor-user")
	w.wantError(try(w.client("wrong", home, nil).Semaphore(w.name), 1), konductor.ErrRefused, "Unauthorized")
	w.wantError(try(w.client(userToken, "", nil).Semaphore(w.name), 1), konductor.ErrRefused, "needs a namespace")

	w.create(home, "Semaphore", `"permits": 1`)
	w.hold(semaphore)
	w.wantError(try(semaphore, 1), konductor.ErrBusy)
	w.wantError(try(semaphore.Key("k"), 1), konductor.ErrRefused, "KeyUnexpected")
	w.wantError(try(client.Semaphore(w.name, konductor.WithPriority(1<<30)), 1), konductor.ErrRefused, "spec.priority")
	w.wantError(semaphore.Do(w.ctx, 2, nothing), konductor.ErrRefused, "ExceedsLimit")
	w.wantClaims("permits", 1)
}

func TestWaitsForASemaphoreThatComesLater(t *testing.T) {
	w := newWorld(t)
	semaphore := w.user().Semaphore(w.name)
	result := start(func() error { return semaphore.Do(w.ctx, 1, nothing) })
	w.untilPhase("permits", "Pending")
	w.create(home, "Semaphore", `"permits": 1`)
	w.must(result())
}

func TestEndedWaitWithdrawsItsClaim(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 0`)
	client := w.client(podToken, "", nil)
	ctx, cancel := context.WithCancel(w.ctx)
	result := start(func() error { return client.Semaphore(w.name).Do(ctx, 1, nothing) })
	w.untilPhase("permits", "Pending")
	cancel()
	w.wantError(result(), context.Canceled)
	w.wantError(client.Semaphore(w.name, konductor.WithWaitTimeout(time.Second)).Do(w.ctx, 1, nothing), context.DeadlineExceeded)
	w.until("no claim is left", func() bool { return len(w.claims("permits")) == 0 })
}

func TestDoReleasesAfterAnErrorAndAPanic(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	semaphore := w.user().Semaphore(w.name)
	if err := semaphore.Do(w.ctx, 1, func(context.Context, *konductor.Held) error { return io.EOF }); err != io.EOF {
		w.Errorf("got %v", err)
	}
	defer func() {
		if got := recover(); got != "boom" {
			w.Errorf("recovered %v", got)
		}
		w.wantClaims("permits", 0)
	}()
	semaphore.Do(w.ctx, 1, func(context.Context, *konductor.Held) error { panic("boom") })
}

func TestClaimIsRenewedUntilCancelledWorkReturns(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1, "ttl": "15s"`)
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	w.must(w.user().Semaphore(w.name).Do(ctx, 1, func(ctx context.Context, held *konductor.Held) error {
		cancel()
		w.wantError(ctx.Err(), context.Canceled)
		deadline := held.Deadline()
		w.until("it is renewed", func() bool { return held.Deadline().Sub(deadline) > time.Second })
		return held.Check()
	}))
	w.wantClaims("permits", 0)
}

func TestContextOfAcquireLimitsOnlyTheWait(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	ctx, cancel := context.WithCancel(w.ctx)
	held, err := w.user().Semaphore(w.name).Acquire(ctx, 1)
	cancel()
	w.must(err)
	w.must(held.Context().Err())
	w.must(held.Release())
	w.must(held.Release())
	w.wantError(held.Check(), konductor.ErrReleased)
	w.wantError(context.Cause(held.Context()), konductor.ErrReleased)
}

func TestDoReportsALossThatTheWorkIgnores(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	err := w.user().Semaphore(w.name).Do(w.ctx, 1, func(ctx context.Context, held *konductor.Held) error {
		w.must(w.api(home, "permits").Delete(w.ctx, held.Claim().Name, metav1.DeleteOptions{}))
		<-ctx.Done()
		w.wantError(context.Cause(ctx), konductor.ErrLost)
		return nil
	})
	w.wantError(err, konductor.ErrLost, "somebody deleted")
}

func TestNewerClaimReplacesOnlyItsOwnKey(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 5, "perKey": {"whenBusy": "Replace"}`)
	semaphore := w.user().Semaphore(w.name)
	older, other := w.hold(semaphore.Key("-a\nb")), w.hold(semaphore.Key("b"))
	newer := start(func() error { return semaphore.Key("-a\nb").Do(w.ctx, 1, nothing) })
	w.until("the holder is told", func() bool { return older.Context().Err() != nil })
	w.wantError(context.Cause(older.Context()), konductor.ErrRevoked)
	w.untilPhase("permits", "Revoking") // it keeps its place until the release
	w.wantError(older.Release(), konductor.ErrLost)
	w.must(newer())
	w.must(other.Check())
}

func TestLeaderHandsOverAndLeadsAgain(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Lease", ``)
	client := w.user()
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	terms := make(chan *konductor.Held, 2)
	leader := start(func() error {
		defer close(terms)
		return client.Lease(w.name, konductor.WithHolder("ann"), konductor.WithPriority(3)).Lead(ctx, func(ctx context.Context, held *konductor.Held) error {
			terms <- held
			<-ctx.Done()
			return ctx.Err()
		})
	})
	first := <-terms
	if claim := w.untilPhase("leaserequests", "Granted"); text(claim, "spec", "holder") != "ann" || claim.Object["spec"].(map[string]any)["priority"] != int64(3) {
		w.Errorf("got %v", claim)
	}
	_, err := client.Lease(w.name).TryAcquire(w.ctx)
	w.wantError(err, konductor.ErrBusy)

	w.patch("leaserequests", first.Claim().Name, `"successor": "*"`)
	var between int64
	w.must(client.Lease(w.name).Do(w.ctx, func(_ context.Context, held *konductor.Held) error {
		between = held.Token()
		w.wantError(first.Check(), konductor.ErrRevoked)
		return nil
	}))
	if second := <-terms; second == nil || first.Token() >= between || between >= second.Token() {
		w.Errorf("tokens: %d, %d, then %v", first.Token(), between, second)
	}
	cancel()
	w.wantError(leader(), context.Canceled)
	w.wantClaims("leaserequests", 0)
}
