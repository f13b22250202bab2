package clustertest

import (
	"testing"
	"time"

	konductor "konductor.io/sdk/go"
)

func TestWaiterWithoutAPodPromisesToConfirmALateGrantAndDoesSo(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 1, "ttl": "4h"`)
	semaphore := w.user().Semaphore(w.name)
	first := w.hold(semaphore)
	var second *konductor.Held
	granted := start(func() (err error) {
		second, err = semaphore.Acquire(w.ctx, 1)
		return err
	})
	waiting := w.untilPhase("permits", "Pending")
	w.wantEqual(waiting.GetAnnotations()["sync.konductor.io/confirms"], "created")
	time.Sleep(4 * time.Second) // the grant is late after three seconds
	w.must(first.Release())
	w.must(granted())
	w.wantEqual(text(w.untilPhase("permits", "Granted"), "spec", "renewTime") != "", true)
	w.must(second.Release())
}
