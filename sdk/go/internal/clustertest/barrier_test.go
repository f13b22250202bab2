package clustertest

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	konductor "konductor.io/sdk/go"
)

func TestBarrierOpensEachRoundForAllParticipants(t *testing.T) {
	for where, namespace := range map[string]string{"home": home, "elsewhere": elsewhere} {
		t.Run(where, func(t *testing.T) {
			w := newWorld(t)
			w.create(namespace, "Barrier", `"expected": 2, "reusable": true, "allowedNamespaces": {"from": "All"}`)
			name := namespace + "/" + w.name
			ann, bob := w.user().Barrier(name), w.client(podToken, "", nil).Barrier(name)
			w.wantError(ann.ArriveAndWait(w.ctx, "ann"), konductor.ErrRefused)
			for round := 1; round <= 2; round++ {
				w.must(ann.Round(round).Arrive(w.ctx, "ann"))
				short, cancel := context.WithTimeout(w.ctx, time.Second)
				w.wantError(ann.Round(round).ArriveAndWait(short, "ann"), context.DeadlineExceeded) // she counts once
				cancel()
				result := start(func() error { return ann.Round(round).ArriveAndWait(w.ctx, "ann") })
				w.must(bob.Round(round).ArriveAndWait(w.ctx, "bob"))
				w.must(result())
			}
		})
	}
}

func TestArriveNoticesAWrongRoundInAnotherNamespace(t *testing.T) {
	for _, reusable := range []bool{false, true} {
		t.Run(fmt.Sprint("reusable ", reusable), func(t *testing.T) {
			w := newWorld(t)
			w.create(elsewhere, "Barrier", fmt.Sprintf(`"expected": 9, "reusable": %v, "allowedNamespaces": {"from": "All"}`, reusable))
			admin, err := konductor.NewClient(w.config, home)
			w.must(err)
			for _, client := range []*konductor.Client{admin, w.user()} { // only the first may read the Barrier
				right := client.Barrier(elsewhere + "/" + w.name)
				wrong := right.Round(2)
				if reusable {
					right, wrong = wrong, right
				}
				w.wantError(wrong.Arrive(w.ctx, "ann"), konductor.ErrRefused, "Round")
				w.must(right.Arrive(w.ctx, "ann"))
			}
		})
	}
}

func TestFailedBarrierSaysWhy(t *testing.T) {
	for where, namespace := range map[string]string{"home": home, "elsewhere": elsewhere} {
		t.Run(where, func(t *testing.T) {
			w := newWorld(t)
			w.create(namespace, "Barrier", `"expected": 2, "timeout": "1s", "allowedNamespaces": {"from": "All"}`)
			w.wantError(w.user().Barrier(namespace+"/"+w.name).ArriveAndWait(w.ctx, "ann"), konductor.ErrFailed, "1 of 2")
		})
	}
}

func TestGateThatComesLaterOpensWithItsBarrier(t *testing.T) {
	w := newWorld(t)
	var watches atomic.Int32
	client := w.client(userToken, home, func(r *http.Request, server http.RoundTripper) (*http.Response, error) {
		if verbOf(r) == "WATCH gates" {
			watches.Add(1)
		}
		return server.RoundTrip(r)
	})
	gate := start(func() error { return client.Gate(w.name).Wait(w.ctx) })
	w.until("it has found no Gate", func() bool { return watches.Load() > 0 })
	w.create(home, "Gate", `"conditions": [{"barrier": "`+w.name+`"}]`)
	w.create(home, "Barrier", `"expected": 1`)
	barrier := start(func() error { return client.Barrier(w.name).Wait(w.ctx) })
	w.must(client.Barrier(w.name).Arrive(w.ctx, "ann"))
	w.must(barrier())
	w.must(gate())
	if owners := w.claims("arrivals")[0].GetOwnerReferences(); len(owners) != 1 || owners[0].Kind != "Barrier" {
		w.Errorf("the Arrival belongs to %v", owners)
	}
}

func TestFailedGateSaysWhy(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Gate", `"conditions": [{"job": "absent", "missing": "Fail"}]`)
	w.wantError(w.user().Gate(w.name).Wait(w.ctx), konductor.ErrFailed, "absent")
	w.wantError(w.user().Gate(elsewhere+"/"+w.name).Wait(w.ctx), konductor.ErrRefused)
}

func TestWaitEndsWhenItsBarrierIsDeleted(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Barrier", `"expected": 2`)
	barrier := w.user().Barrier(w.name)
	result := start(func() error { return barrier.ArriveAndWait(w.ctx, "ann") })
	w.until("she has arrived", func() bool { return len(w.claims("arrivals")) > 0 })
	w.must(w.api(home, "barriers").Delete(w.ctx, w.name, metav1.DeleteOptions{}))
	w.wantError(result(), konductor.ErrNotFound, "deleted")
}
