package clustertest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	konductor "konductor.io/sdk/go"
	"konductor.io/sdk/go/konductortest"
)

// A twin is a world on the cluster or on a fake. The tests of this file hold the fake to the rules of the operator.
type twin struct {
	*world
	fake *konductortest.Fake // nil on the cluster
}

func onBoth(t *testing.T, test func(w twin, client *konductor.Client)) {
	t.Parallel()
	t.Run("fake", func(t *testing.T) {
		w := twin{worldWithoutCluster(t), konductortest.NewFake()}
		test(w, w.fake.Client())
	})
	t.Run("cluster", func(t *testing.T) {
		w := twin{world: newWorld(t)}
		test(w, w.user())
	})
}

func (w twin) semaphore(spec konductortest.SemaphoreSpec) {
	if w.fake != nil {
		w.fake.Semaphore(w.name, spec)
		return
	}
	w.create(home, "Semaphore", fmt.Sprintf(`"permits": %d`, spec.Permits)+ifSet(spec.PerKey, `, "perKey": {"permits": %d}`))
}

func (w twin) rateLimit(spec konductortest.RateLimitSpec) {
	if w.fake != nil {
		w.fake.RateLimit(w.name, spec)
		return
	}
	w.create(home, "RateLimit", fmt.Sprintf(`"limit": %d, "per": "%v", "burst": %d`, spec.Limit, spec.Per, spec.Burst)+
		ifSet(spec.PerKey, `, "perKey": {"limit": %d}`)+ifSet(spec.MaxPause, `, "maxPause": "%v"`)+ifSet(spec.MaxDebt, `, "maxDebt": %d`))
}

// simple creates a primitive whose spec does not matter.
func (w twin) simple(kind string, create func(*konductortest.Fake, string) *konductortest.Queue) {
	if w.fake != nil {
		create(w.fake, w.name)
		return
	}
	w.create(home, kind, ``)
}

func ifSet[T comparable](value T, format string) string {
	if value == *new(T) {
		return ""
	}
	return fmt.Sprintf(format, value)
}

func TestPoolGivesEachItemToOneHolder(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		if w.fake != nil {
			w.fake.Pool(w.name, "a", "b", "c")
		} else {
			w.create(home, "Pool", `"items": ["a", "b", "c"]`)
		}
		pool := client.Pool(w.name)
		first, second := w.keep(pool.Acquire(w.ctx, 1)), w.keep(pool.TryAcquire(w.ctx, 2))
		w.wantEqual([]any{first.Item(), second.Items()}, []any{"a", []string{"b", "c"}})
		w.wantError(failure(pool.TryAcquire(w.ctx, 1)), konductor.ErrBusy)
		w.wantError(pool.Do(w.ctx, 4, nothing), konductor.ErrRefused, "ExceedsLimit")
		var item string
		third := start(func() error {
			return pool.Do(w.ctx, 1, func(_ context.Context, held *konductor.Held) error { item = held.Item(); return nil })
		})
		status := w.untilWaiting(pool, 1)
		w.wantEqual([]any{status.Holders[1].Items, status.Holders[1].Units, status.Holders[1].Claim}, []any{second.Items(), 2, second.Claim()})
		w.must(second.Release())
		w.must(third())
		w.wantEqual(item, "b")
	})
}

func TestWaitingWriterStopsLaterReaders(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.simple("RWLock", (*konductortest.Fake).RWLock)
		lock := client.RWLock(w.name)
		readers := []*konductor.Held{w.keep(lock.Reader().Acquire(w.ctx)), w.keep(lock.Reader().TryAcquire(w.ctx))}
		w.wantError(failure(lock.TryAcquire(w.ctx)), konductor.ErrBusy)
		writer := start(func() error {
			return lock.Do(w.ctx, func(context.Context, *konductor.Held) error { return failure(lock.Reader().TryAcquire(w.ctx)) })
		})
		status := w.untilWaiting(lock, 1)
		w.wantEqual([]string{status.Holders[0].Mode, status.Waiting[0].Mode}, []string{"Read", "Write"})
		w.wantError(failure(lock.Reader().TryAcquire(w.ctx)), konductor.ErrBusy)
		w.must(errors.Join(readers[0].Release(), readers[1].Release()))
		w.wantError(writer(), konductor.ErrBusy)
	})
}

func TestOnceRunsUntilOneRunHasSucceeded(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.simple("Once", (*konductortest.Fake).Once)
		once := client.Once(w.name).Key("v1")
		w.wantError(once.Do(w.ctx, func(context.Context, *konductor.Held) error { return io.EOF }), io.EOF)
		func() {
			defer func() { w.wantEqual(recover(), "boom") }()
			once.Do(w.ctx, func(context.Context, *konductor.Held) error { panic("boom") })
		}()
		ctx, cancel := context.WithCancel(w.ctx)
		w.wantError(once.Do(ctx, func(context.Context, *konductor.Held) error { cancel(); return nil }), context.Canceled)
		w.wantError(once.Do(w.ctx, func(_ context.Context, held *konductor.Held) error { return held.Release() }), konductor.ErrReleased)

		var runs atomic.Int32
		count := func(context.Context, *konductor.Held) error { runs.Add(1); return nil }
		var second func() error
		w.must(once.Do(w.ctx, func(ctx context.Context, held *konductor.Held) error {
			w.wantError(once.TryDo(ctx, count), konductor.ErrBusy)
			second = start(func() error { return once.Do(w.ctx, count) })
			w.untilWaiting(once, 1)
			return count(ctx, held)
		}))
		w.must(errors.Join(second(), once.TryDo(w.ctx, count)))
		w.wantEqual(runs.Load(), int32(1))
		w.must(once.Key("v2").Do(w.ctx, count))
		w.wantEqual(runs.Load(), int32(2))
	})
}

func TestStatusHasTheOrderOfTheGrants(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		lease := client.Lease(w.name, konductor.WithHolder("first"))
		w.wantError(failure(lease.Status(w.ctx)), konductor.ErrNotFound)
		w.simple("Lease", (*konductortest.Fake).Lease)
		held := w.keep(lease.Acquire(w.ctx))
		served := make(chan string, 4)
		var status konductor.Status
		for i, priority := range []int{0, 5, -1, 0} {
			name := fmt.Sprint("waiter-", i)
			result := start(func() error {
				return client.Lease(w.name, konductor.WithHolder(name), konductor.WithPriority(priority)).Do(w.ctx,
					func(context.Context, *konductor.Held) error { served <- name; return nil })
			})
			w.Cleanup(func() { w.must(result()) })
			status = w.untilWaiting(lease, i+1)
		}
		holder := status.Holders[0]
		w.wantEqual([]any{holder.Holder, holder.Token, holder.Since.IsZero(), status.Incomplete}, []any{"first", held.Token(), false, false})
		w.must(held.Release())
		for i, name := range []string{"waiter-1", "waiter-0", "waiter-3", "waiter-2"} {
			w.wantEqual([]string{status.Waiting[i].Holder, <-served}, []string{name, name})
		}
	})
}

func TestFullKeyBlocksNoOther(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.semaphore(konductortest.SemaphoreSpec{Permits: 3, PerKey: 1})
		semaphore := client.Semaphore(w.name)
		err := semaphore.Do(w.ctx, 1, nothing)
		w.wantError(err, konductor.ErrRefused, "name one with Key")
		first := w.hold(semaphore.Key("a"))
		second := start(func() error { return semaphore.Key("a").Do(w.ctx, 1, nothing) })
		w.wantEqual(w.untilWaiting(semaphore, 1).Waiting[0].Key, "a")
		w.keep(semaphore.Key("b").TryAcquire(w.ctx, 1))
		w.must(first.Release())
		w.must(second())
	})
}

func TestRateSaysWhenToTryAgain(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		rate := client.RateLimit(w.name)
		w.wantError(rate.TryN(w.ctx, 1), konductor.ErrNotFound)
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1, Per: time.Hour, Burst: 3})
		w.wantError(rate.WaitN(w.ctx, 4), konductor.ErrRefused, "ExceedsLimit")
		w.wantError(rate.Key("k").Wait(w.ctx), konductor.ErrRefused, "leave out Key")
		w.must(rate.WaitN(w.ctx, 3))
		w.wantRetryAfter(rate.TryN(w.ctx, 2), 2*time.Hour)
		err := rate.Pause(w.ctx, time.Minute)
		if w.wantError(err, konductor.ErrRefused, "PauseNotAllowed"); strings.Contains(err.Error(), "--") {
			w.Errorf("a flag of kondctl is in: %v", err)
		}

		ctx, cancel := context.WithCancel(w.ctx)
		waiter := start(func() error { return rate.Wait(ctx) })
		w.wantEqual(len(w.untilWaiting(rate, 1).Holders), 0)
		w.wantError(rate.TryN(w.ctx, 1), konductor.ErrBusy)
		cancel()
		w.wantError(waiter(), context.Canceled, "ratelimit "+w.name)
		status, err := rate.Status(w.ctx)
		w.wantEqual([]any{len(status.Waiting), err}, []any{0, nil})
	})
}

func TestCallerOfARateThatGivesUpLeavesItsTurnToTheNext(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1, Per: time.Hour, Burst: 3})
		rate := client.RateLimit(w.name)
		w.must(rate.WaitN(w.ctx, 1))
		ctx, cancel := context.WithCancel(w.ctx)
		large := start(func() error { return rate.WaitN(ctx, 3) })
		w.until("it waits with just its units", func() bool { return w.untilWaiting(rate, 1).Waiting[0].Units == 3 })
		w.wantError(rate.WaitN(w.ctx, 4), konductor.ErrRefused, "ExceedsLimit") // before its turn
		small := start(func() error { return rate.WaitN(w.ctx, 2) })
		impatient := client.RateLimit(w.name, konductor.WithWaitTimeout(100*time.Millisecond))
		w.wantError(impatient.Wait(w.ctx), context.DeadlineExceeded) // a unit is left, but nobody overtakes
		cancel()
		w.wantError(large(), context.Canceled)
		w.must(small())
	})
}

func TestPauseStopsOneKeyOrAll(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1000, Per: time.Second, Burst: 100, PerKey: 1000, MaxPause: time.Hour})
		rate := client.RateLimit(w.name)
		w.wantError(rate.Wait(w.ctx), konductor.ErrRefused, "name one with Key")
		w.wantError(rate.Pause(w.ctx, 2*time.Hour), konductor.ErrRefused, "PauseTooLong")
		w.wantError(rate.PauseRetryAfter(w.ctx, ""), konductor.ErrRefused, "no such header")
		w.must(rate.PauseRetryAfter(w.ctx, "0"))
		w.must(rate.Key("a").PauseRetryAfter(w.ctx, time.Now().Add(time.Hour).Format(time.RFC1123Z)))
		w.wantRetryAfter(rate.Key("a").TryN(w.ctx, 1), time.Hour)
		w.must(rate.Key("b").Wait(w.ctx))
		w.must(rate.Pause(w.ctx, 30*time.Minute))
		w.wantRetryAfter(rate.Key("c").TryN(w.ctx, 1), 30*time.Minute)
	})
}

func TestOnlyAHeaderAboveMaxPausePausesForMaxPause(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1000, Per: time.Second, Burst: 100, PerKey: 1000, MaxPause: time.Hour})
		rate := client.RateLimit(w.name)
		for key, header := range map[string]string{"number": "7200", "date": "Fri, 31 Dec 9999 23:59:59 GMT"} {
			w.wantError(rate.Key(key).PauseRetryAfter(w.ctx, header), konductor.ErrRefused, "PauseTooLong")
			w.wantRetryAfter(rate.Key(key).TryN(w.ctx, 1), time.Hour)
		}
		w.wantError(rate.Pause(w.ctx, 2*time.Hour), konductor.ErrRefused, "PauseTooLong")
		w.must(rate.Key("free").TryN(w.ctx, 1))
	})
}

func TestChargeAndPauseOutlastTheirContext(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1, Per: time.Hour, Burst: 20, PerKey: 1, MaxPause: 5 * time.Hour, MaxDebt: 10})
		rate := client.RateLimit(w.name)
		cancelled, cancel := context.WithCancel(w.ctx)
		cancel()
		expired, cancel := context.WithTimeout(w.ctx, 0)
		defer cancel()
		_, err := rate.Key("a").Charge(cancelled, 3)
		w.must(err)
		w.must(rate.Key("b").Pause(expired, 2*time.Hour))
		w.must(rate.Key("c").PauseRetryAfter(cancelled, "3600"))
		for key, hours := range map[string]time.Duration{"a": 3, "b": 2, "c": 1} {
			w.wantRetryAfter(rate.Key(key).TryN(w.ctx, 1), hours*time.Hour)
		}
	})
}

func TestPauseDropsTheUnitsThatWereDrawn(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 100000, Per: time.Second, Burst: 10000, MaxPause: time.Hour})
		rate := client.RateLimit(w.name)
		for range 20 { // the last batch has some left
			w.must(rate.Wait(w.ctx))
		}
		w.must(rate.Pause(w.ctx, time.Hour))
		w.wantRetryAfter(rate.TryN(w.ctx, 1), time.Hour)
	})
}

func (w *world) wantRemainder(rate konductor.RateLimit, charge, want int) {
	w.Helper()
	if got, err := rate.Charge(w.ctx, charge); err != nil || got != want {
		w.Fatalf("a charge of %d leaves %d, want %d: %v", charge, got, want, err)
	}
}

func TestChargeFillsTheDebtOfItsKeyAndOfTheTotal(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1, Per: time.Hour, Burst: 20, PerKey: 1, MaxPause: 5 * time.Hour, MaxDebt: 10})
		rate := client.RateLimit(w.name)
		_, err := rate.Charge(w.ctx, 1)
		w.wantError(err, konductor.ErrRefused, "name one with Key")
		w.must(rate.Key("a").Pause(w.ctx, 5*time.Hour))
		w.wantRemainder(rate.Key("a"), 7, 0)
		w.wantRemainder(rate.Key("a"), 7, 3)
		w.wantRetryAfter(rate.Key("a").TryN(w.ctx, 1), 11*time.Hour)
		w.must(rate.Key("b").TryN(w.ctx, 1))
		w.wantRemainder(rate.Key("c"), 8, 0)
		w.wantRetryAfter(rate.Key("b").TryN(w.ctx, 1), 4*time.Hour)
	})
}

func TestChargePassesACallerThatWaits(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Per: time.Hour, Burst: 1, MaxDebt: 1})
		rate := client.RateLimit(w.name)
		ctx, cancel := context.WithCancel(w.ctx)
		defer cancel()
		waited := make(chan error, 1)
		go func() { waited <- rate.Wait(ctx) }()
		w.untilWaiting(rate, 1)
		w.wantRemainder(rate, 3, 1)
		cancel()
		w.wantError(<-waited, context.Canceled)
	})
}

func TestChargeNeedsMaxDebtAndIsNoRefund(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		w.rateLimit(konductortest.RateLimitSpec{Limit: 1, Per: time.Hour, Burst: 1})
		rate := client.RateLimit(w.name)
		for n, words := range map[int]string{1: "ChargeNotAllowed", -1: "must be from 0"} {
			_, err := rate.Charge(w.ctx, n)
			w.wantError(err, konductor.ErrRefused, words)
		}
		w.wantRemainder(rate, 0, 0)
		w.must(rate.TryN(w.ctx, 1))
	})
}

func TestGoroutinesStayWithinTheRate(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		const limit, burst, calls = 100, 20, 250
		w.rateLimit(konductortest.RateLimitSpec{Limit: limit, Per: time.Second, Burst: burst})
		began := time.Now()
		w.must(inParallel(calls, func() error { return client.RateLimit(w.name).Wait(w.ctx) }))
		// No unit was granted before the first call, so the 6 s of the general bound do not apply.
		// The operator knows the API server's time only to a second.
		if took := time.Since(began); calls > burst+limit*(took.Seconds()+1) {
			w.Errorf("%d calls took only %v", calls, took)
		}
	})
}

// A windowControl opens and closes a Window.
type windowControl interface {
	Open()
	OpenFor(time.Duration)
	Close()
	CloseFor(time.Duration)
}

// window creates a Window that is open.
func (w twin) window() windowControl {
	if w.fake != nil {
		return w.fake.Window(w.name)
	}
	w.create(home, "Window", ``)
	return override{w.world}
}

// An override is the windowControl on the cluster. Its methods return when the operator has seen the change.
type override struct{ w *world }

func (o override) Open()  { o.set(`null`) }
func (o override) Close() { o.set(`{"phase": "Closed", "until": null}`) }
func (o override) CloseFor(d time.Duration) {
	o.set(fmt.Sprintf(`{"phase": "Closed", "until": %q}`, time.Now().Add(d).UTC().Format(time.RFC3339)))
}

// OpenFor leaves the Window closed afterwards.
func (o override) OpenFor(d time.Duration) {
	o.set(fmt.Sprintf(`{"phase": "Open", "until": %q}, "closed": ["00:00-24:00"]`, time.Now().Add(d).UTC().Format(time.RFC3339)))
}

func (o override) set(value string) {
	o.w.patch("windows", o.w.name, `"override": `+value)
	o.w.until("the operator has seen the override", func() bool {
		window, err := o.w.api(home, "windows").Get(o.w.ctx, o.w.name, metav1.GetOptions{})
		o.w.must(err)
		observed, _, _ := unstructured.NestedInt64(window.Object, "status", "observedGeneration")
		return observed == window.GetGeneration()
	})
}

func TestClosedWindowSaysWhenItOpens(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		window := client.Window(w.name)
		w.wantError(window.Try(w.ctx), konductor.ErrNotFound)
		control := w.window()
		w.must(errors.Join(window.Wait(w.ctx), window.Try(w.ctx)))
		control.CloseFor(time.Hour)
		w.wantRetryAfter(window.Try(w.ctx), time.Hour)
		control.Close()
		err := window.Try(w.ctx)
		w.wantError(err, konductor.ErrBusy, w.name, "it is closed")
		_, isKnown := konductor.RetryAfter(err)
		w.wantEqual(isKnown, false)
	})
}

func TestPassSaysWhenTheWindowCloses(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		window, control := client.Window(w.name), w.window()
		closesAt, err := window.Pass(w.ctx)
		w.must(err)
		w.wantEqual(closesAt.IsZero(), true)
		control.OpenFor(time.Hour)
		closesAt, err = window.TryPass(w.ctx)
		w.must(err)
		w.wantEqual(time.Until(closesAt).Round(time.Hour), time.Hour)
		control.Close()
		_, err = window.TryPass(w.ctx)
		w.wantError(err, konductor.ErrBusy)
		if w.fake == nil {
			w.patch("windows", w.name, `"closed": ["2027-02-29"]`)
			w.wantError(window.Try(w.ctx), konductor.ErrRefused, "InvalidSpec", "2027-02-29")
		}
	})
}

func TestWindowLetsWaitersPassWhenItOpens(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		window, control := client.Window(w.name, konductor.WithHolder("backup")), w.window()
		w.must(window.Wait(w.ctx))
		control.Close()
		impatient := client.Window(w.name, konductor.WithWaitTimeout(300*time.Millisecond))
		w.wantError(impatient.Wait(w.ctx), context.DeadlineExceeded)
		waiters := start(func() error { return inParallel(2, func() error { return window.Wait(w.ctx) }) })
		var status konductor.Status
		w.until("the operator has decided", func() bool { // a new claim is Queued for a moment
			status = w.untilWaiting(window, 2)
			return status.Waiting[0].Reason == "ClosedByOverride"
		})
		w.wantEqual([]any{len(status.Holders), status.Waiting[0].Holder}, []any{0, "backup"})
		control.Open()
		w.must(waiters())
		control.CloseFor(2 * time.Second)
		w.must(window.Wait(w.ctx))
	})
}

func TestBarrierCountsEachParticipantOnce(t *testing.T) {
	onBoth(t, func(w twin, client *konductor.Client) {
		if w.fake != nil {
			w.fake.Barrier(w.name, konductortest.BarrierSpec{Expected: 2, Reusable: true})
		} else {
			w.create(home, "Barrier", `"expected": 2, "reusable": true`)
		}
		barrier := client.Barrier(w.name)
		w.wantError(barrier.Arrive(w.ctx, "ann"), konductor.ErrRefused, "name the round with Round")
		for _, round := range []int{1, 2, 2} {
			w.must(barrier.Round(round).Arrive(w.ctx, "ann"))
		}
		w.must(barrier.Round(1).ArriveAndWait(w.ctx, "bob"))
		short, cancel := context.WithTimeout(w.ctx, 300*time.Millisecond)
		defer cancel()
		w.wantError(barrier.Round(2).Wait(short), context.DeadlineExceeded)
	})
}
