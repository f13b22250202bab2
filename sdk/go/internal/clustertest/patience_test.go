package clustertest

import (
	"testing"

	konductor "konductor.io/sdk/go"
)

func TestLongWaitForAMissingObjectEnds(t *testing.T) {
	w := newWorld(t)
	client := w.user()
	for _, result := range []func() error{
		start(func() error { return client.Semaphore(w.name).Do(w.ctx, 1, nothing) }),
		start(func() error { return client.Semaphore(elsewhere+"/"+w.name).Do(w.ctx, 1, nothing) }),
		start(func() error { return client.Barrier(w.name).Arrive(w.ctx, "ann") }),
		start(func() error { return client.Barrier(elsewhere+"/"+w.name).Arrive(w.ctx, "ann") }),
	} {
		w.wantError(result(), konductor.ErrNotFound)
	}
	w.must(w.ctx.Err())
	w.wantClaims("permits", 0)
}

func TestWithoutOperatorTryAcquireGivesUp(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1`)
	_, err := w.user().Semaphore(w.name).TryAcquire(w.ctx, 1)
	w.wantError(err, konductor.ErrNoAnswer, "is konductor running")
	w.wantClaims("permits", 0)
}
