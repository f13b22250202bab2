package clustertest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	konductor "konductor.io/sdk/go"
	"konductor.io/sdk/go/konductortest"
)

func TestRetryOfOldWorkIsNotNewer(t *testing.T) {
	w := newWorld(t)
	w.create(home, "Semaphore", `"permits": 5, "perKey": {"whenBusy": "Replace"}`)
	deploy, commit := w.user().Semaphore(w.name).Key("main"), time.Unix(1705314600, 0)
	held := w.hold(deploy.WorkCreated(commit.Add(time.Hour)))
	w.wantError(deploy.WorkCreated(commit).Do(w.ctx, 1, nothing), konductor.ErrRefused, "newer")
	w.must(held.Check())
}

func TestSecondRunAtABarrierIsWarned(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		if w.fake != nil {
			w.fake.Barrier(w.name, konductortest.BarrierSpec{Expected: 1})
		} else {
			w.create(home, "Barrier", `"expected": 1`)
		}
		isWarned := func(participant string) bool {
			logger := ktesting.NewLogger(ktesting.NopTL{}, ktesting.NewConfig(ktesting.BufferLogs(true)))
			w.must(client.Barrier(w.name).ArriveAndWait(klog.NewContext(w.ctx, logger), participant))
			return strings.Contains(logger.GetSink().(ktesting.Underlier).GetBuffer().String(), "use a new Barrier")
		}
		for range 2 {
			w.wantEqual(isWarned("ann"), false)
		}
		others := 0 // a busy operator may be too late for one
		w.until("another is warned", func() bool { others++; return isWarned(fmt.Sprint(others)) })
	})
}
