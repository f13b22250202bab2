package clustertest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	konductor "konductor.io/sdk/go"
)

// failures returns the count of the test's primitive.
func (w *world) failures(resource string) int64 {
	primitive, err := w.api(home, resource).Get(w.ctx, w.name, metav1.GetOptions{})
	w.must(err)
	count, _, _ := unstructured.NestedInt64(primitive.Object, "status", "failures", "count")
	return count
}

func failing(context.Context, *konductor.Held) error { return io.EOF }

func TestOutcomeCostsTheseWrites(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Lease", ``)
	var mu sync.Mutex
	var writes []string
	lease := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if r.Method == http.MethodPatch || r.Method == http.MethodDelete {
			mu.Lock()
			writes = append(writes, r.Method)
			mu.Unlock()
		}
		return server.RoundTrip(r)
	}).Lease(w.name)
	want := func(failures int64, methods string) {
		w.Helper()
		w.until("the claim is gone", func() bool { return len(w.claims("leaserequests")) == 0 })
		mu.Lock()
		defer mu.Unlock()
		w.wantEqual([]any{w.failures("leases"), strings.Join(writes, " ")}, []any{failures, methods})
		writes = nil
	}
	func() {
		defer func() { w.wantEqual(recover(), "boom") }()
		lease.Do(w.ctx, func(context.Context, *konductor.Held) error { panic("boom") })
	}()
	want(1, "PATCH")
	w.must(w.keep(lease.Acquire(w.ctx)).Release())
	want(1, "DELETE")
	w.must(lease.Do(w.ctx, func(_ context.Context, held *konductor.Held) error { return held.Release() }))
	want(1, "PATCH DELETE")
	var successor func() error
	w.wantError(lease.Do(w.ctx, func(ctx context.Context, held *konductor.Held) error {
		w.patch("leaserequests", held.Claim().Name, `"successor": "*"`)
		admin, err := konductor.NewClient(w.config, home)
		w.must(err)
		successor = start(func() error {
			held, err := admin.Lease(w.name).Acquire(w.ctx)
			if err != nil {
				return err
			}
			return held.Release()
		})
		<-ctx.Done()
		return io.EOF
	}), konductor.ErrRevoked)
	w.must(successor())
	want(1, "DELETE")
}

func TestOutcomeWhoseAnswerIsLostIsNoLoss(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Lease", ``)
	var first sync.Once
	err := w.client(podToken, "", func(r *http.Request, server http.RoundTripper) (response *http.Response, err error) {
		if r.Method == http.MethodPatch {
			first.Do(func() {
				_, err = loseAnswer(r, server)
				w.until("the operator has deleted the claim", func() bool { return len(w.claims("leaserequests")) == 0 })
			})
		}
		if err != nil {
			return nil, err
		}
		return server.RoundTrip(r)
	}).Lease(w.name).Do(w.ctx, failing)
	w.wantEqual([]any{errors.Is(err, io.EOF), errors.Is(err, konductor.ErrLost), w.failures("leases")}, []any{true, false, int64(1)})
}

func TestOutcomeOfAOnceIsNoFailureAfterACancellation(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Once", ``)
	once := w.user().Once(w.name)
	ctx, cancel := context.WithCancel(w.ctx)
	w.wantError(once.Do(ctx, func(context.Context, *konductor.Held) error { cancel(); return io.EOF }), io.EOF)
	w.wantError(once.Do(w.ctx, failing), io.EOF)
	w.wantEqual(w.failures("onces"), int64(1))
}
