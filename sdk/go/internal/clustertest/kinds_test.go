package clustertest

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	konductor "konductor.io/sdk/go"
)

// Kinds of tests/plugins.
var (
	bookshelf = konductor.Kind{Name: "Bookshelf", Resource: "bookshelves", ClaimName: "Loan", ClaimResource: "loans", Field: "shelf"}
	faucet    = konductor.Kind{Name: "Faucet", Resource: "faucets", ClaimName: "Sip", ClaimResource: "sips", UseWithin: 5 * time.Second}
)

func TestThirdPartysKindIsHeldWithItsOwnFields(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Bookshelf", ``)
	shelf := w.client(podToken, "", nil).Custom(bookshelf, w.name)
	reader := w.keep(shelf.Set("mode", "read").Acquire(w.ctx))
	w.must(shelf.Set("mode", "read").Do(w.ctx, nothing))
	w.wantError(failure(shelf.Set("mode", "write").TryAcquire(w.ctx)), konductor.ErrBusy, "bookshelf "+home)
	w.wantError(shelf.Set("colour", "red").Do(w.ctx, nothing), konductor.ErrRefused, "spec.colour")
	w.wantEqual(w.untilWaiting(shelf, 0).Holders[0].Token, reader.Token())
}

func TestThirdPartysKindIsUsedUp(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Faucet", `"capacity": 3, "refillPerMinute": 1`)
	tap := w.user().Custom(faucet, w.name)
	w.must(tap.Set("sips", 3).Take(w.ctx))
	w.wantError(w.user().Custom(faucet, w.name, konductor.WithWaitTimeout(time.Second)).Set("sips", 3).Take(w.ctx), context.DeadlineExceeded)
}

func TestSuccessOfAPodOutlastsLostAnswers(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Once", ``)
	var patches, runs atomic.Int32
	once := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "PATCH onceclaims" && patches.Add(1) == 1 {
			return loseAnswer(r, server)
		}
		if verbOf(r) == "DELETE onceclaims" && runs.Load() == 1 {
			claim := w.claims("onceclaims")[0]
			isReported, isOwned := text(claim, "spec", "outcome") != "", claim.GetOwnerReferences() != nil
			if text(claim, "status", "phase") == "Granted" || isReported && isOwned {
				w.Errorf("it deletes %v", claim)
			}
		}
		return server.RoundTrip(r)
	}).Once(w.name)
	for range 2 {
		w.must(once.Do(w.ctx, func(context.Context, *konductor.Held) error { runs.Add(1); return nil }))
	}
	w.wantEqual(runs.Load(), int32(1))
	w.wantClaims("onceclaims", 0)
}

func TestSuccessThatCannotBeRecordedIsAnError(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Once", ``)
	once := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "PATCH onceclaims" {
			w.must(w.api(home, "onceclaims").Delete(w.ctx, w.claims("onceclaims")[0].GetName(), metav1.DeleteOptions{}))
		}
		return server.RoundTrip(r)
	}).Once(w.name)
	w.wantError(once.Do(w.ctx, nothing), konductor.ErrLost, "may run again")
}

func TestStatusSaysIfOtherNamespacesAreHidden(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1, "allowedNamespaces": {"from": "All"}`)
	w.create(elsewhere, "Semaphore", `"permits": 1`)
	admin, err := konductor.NewClient(w.config, elsewhere)
	w.must(err)
	w.hold(admin.Semaphore(w.name)) // of the other Semaphore with this name
	shared := admin.Semaphore(home + "/" + w.name)
	held := w.hold(shared)
	all := w.untilWaiting(shared, 0)
	w.wantEqual([]any{len(all.Holders), all.Holders[0].Token, all.Incomplete}, []any{1, held.Token(), false})

	var some konductor.Status
	w.until("the Semaphore shows its holder", func() bool {
		some = w.untilWaiting(w.user().Semaphore(w.name), 0)
		return len(some.Holders) > 0
	})
	w.wantEqual([]any{len(some.Holders), some.Holders[0].Claim, some.Incomplete}, []any{1, held.Claim(), true})
	w.wantError(failure(w.user().Semaphore(elsewhere+"/"+w.name).Status(w.ctx)), konductor.ErrRefused)
}

func TestManyCallsOfARateShareFewClaims(t *testing.T) {
	w := newWorld(t)
	const calls, burst = 2000, 300 // the batches grow beyond the burst, and must shrink again
	w.create(home, "RateLimit", `"limit": 100000, "burst": 300`)
	var claims atomic.Int32
	rate := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "POST ratelimitclaims" {
			claims.Add(1)
		}
		return server.RoundTrip(r)
	}).RateLimit(w.name)
	w.must(inParallel(calls, func() error { return rate.Wait(w.ctx) }))
	if n := claims.Load(); n < calls/burst || n > calls/10 {
		w.Errorf("%d claims for %d calls", n, calls)
	}
}

func TestGrantOfARateThatIsSeenTooLateIsVoid(t *testing.T) {
	w := newWorld(t)
	w.create(home, "RateLimit", `"limit": 1, "per": "1h"`)
	rate := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "WATCH ratelimitclaims" {
			time.Sleep(6 * time.Second)
		}
		return server.RoundTrip(r)
	}).RateLimit(w.name, konductor.WithWaitTimeout(time.Minute))
	ctx, cancel := context.WithCancel(w.ctx)
	result := start(func() error { return rate.Wait(ctx) })
	w.untilPhase("ratelimitclaims", "Granted")
	w.untilPhase("ratelimitclaims", "Pending")
	cancel()
	w.wantError(result(), context.Canceled)
}
