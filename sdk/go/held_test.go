package konductor

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

const testTTL = 30 * time.Hour // no test lasts long enough to matter

func grantIn(phase string, token int64) *state {
	s := claimIn(phase, "")
	s.Status.Token, s.Status.TTL.Duration, s.Status.Grace.Duration = token, testTTL, time.Hour
	return s
}

// heldFor returns a claim of this age with the token 7. No goroutine keeps it, as in a process that was frozen.
func heldFor(age time.Duration) *Held {
	h := newHeld(context.Background(), &claim{uid: "ours"}, grantIn("Granted", 7), clock.Now().Add(-age), time.Hour)
	h.stopKeeping = func() {}
	return h
}

func TestFirstCheckAfterAFreezeReportsTheLoss(t *testing.T) {
	h := heldFor(testTTL - time.Hour)
	if err := h.Check(); !errors.Is(err, ErrLost) || context.Cause(h.Context()) != err {
		t.Errorf("Check: %v, cause: %v", err, context.Cause(h.Context()))
	}
}

func TestLateRenewalTakesNoLossBack(t *testing.T) {
	h := heldFor(testTTL)
	h.onRenewal(update{state: grantIn("Granted", 7), renewed: clock.Now()})
	if err := h.Check(); !errors.Is(err, ErrLost) {
		t.Errorf("Check: %v", err)
	}
}

func TestWhatAnUpdateMeansForAHolder(t *testing.T) {
	other := grantIn("Granted", 7)
	other.Metadata.UID = "other"
	renewal, change := (*Held).onRenewal, (*Held).onChange
	for name, c := range map[string]struct {
		on        func(*Held, update)
		update    update
		want      error
		hoursLeft time.Duration
	}{
		"renewed":                     {renewal, update{state: grantIn("Granted", 7)}, nil, 29},
		"renewal fails":               {renewal, update{err: errors.New("no route")}, nil, 20},
		"renewal finds no claim":      {renewal, update{}, ErrLost, 0},
		"renewal finds another claim": {renewal, update{state: other}, ErrLost, 0},
		"renewal finds another grant": {renewal, update{state: grantIn("Granted", 8)}, ErrLost, 0},
		"renewal finds no grant":      {renewal, update{state: grantIn("Pending", 0)}, ErrLost, 0},
		"renewal finds it revoking":   {renewal, update{state: grantIn("Revoking", 7)}, ErrRevoked, 1},
		"renewal finds a new phase":   {renewal, update{state: grantIn("Thinking", 7)}, nil, 20},
		"watch shows the grant":       {change, update{state: grantIn("Granted", 7)}, nil, 20},
		"watch lags":                  {change, update{state: grantIn("Pending", 0)}, nil, 20},
		"watch is refused":            {change, update{err: ErrRefused, isFinal: true}, nil, 20},
		"watch shows it revoking":     {change, update{state: grantIn("Revoking", 7)}, ErrRevoked, 1},
		"watch shows it expired":      {change, update{state: grantIn("Expired", 7)}, ErrLost, 0},
		"watch shows it deleted":      {change, update{}, ErrLost, 0},
	} {
		h := heldFor(10 * time.Hour)
		c.update.renewed = clock.Now().Add(-time.Hour) // the answer took an hour
		c.on(h, c.update)
		err, left := h.Check(), time.Until(h.Deadline()).Round(time.Hour)
		if !errors.Is(err, c.want) || errors.Is(err, ErrLost) != (c.want != nil) || left != c.hoursLeft*time.Hour {
			t.Errorf("%s: %v with %v left, want %v with %dh", name, err, left, c.want, c.hoursLeft)
		}
	}
}

func TestDoReturnsTheLossAndTheErrorOfTheWork(t *testing.T) {
	for _, c := range [][3]error{
		{nil, nil, nil}, {io.EOF, nil, io.EOF}, {context.Canceled, nil, context.Canceled},
		{nil, ErrLost, ErrLost}, {ErrLost, ErrLost, ErrLost}, {context.Canceled, ErrLost, ErrLost},
	} {
		if got := withLoss(c[0], c[1]); got != c[2] {
			t.Errorf("%v: got %v", c, got)
		}
	}
	if got := withLoss(io.EOF, ErrLost); !errors.Is(got, io.EOF) || !errors.Is(got, ErrLost) {
		t.Errorf("got %v", got)
	}
}

func TestTermEndsBeforeTheTTL(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, c := range []struct{ ttl, grace, stopAt, deadline time.Duration }{
		{60 * s, 10 * s, 49 * s, 59 * s},
		{60 * s, 0, 59 * s, 59 * s},
		{60 * s, time.Hour, 39 * s, 59 * s},
		{3 * s, 10 * s, 1850 * ms, 2850 * ms},
	} {
		if got := termFrom(0, c.ttl, c.grace); got.stopAt.Sub(0) != c.stopAt || got.deadline.Sub(0) != c.deadline {
			t.Errorf("%+v: got %v and %v", c, got.stopAt.Sub(0), got.deadline.Sub(0))
		}
	}
}

func TestRenewalOnTimeAndGrantComeBeforeTheStop(t *testing.T) {
	for ttl := shortestTTL; ttl < 8760*time.Hour; ttl += ttl / 3 {
		stop := termFrom(0, ttl, ttl).stopAt.Sub(0)
		if renewalInterval(ttl, 0) > ttl/3 || renewalInterval(ttl, 1) < ttl/4 || ttl/2 >= stop {
			t.Errorf("TTL %v: renewal after %v, stop after %v", ttl, renewalInterval(ttl, 0), stop)
		}
	}
}

func TestEachRenewalChangesTheClaim(t *testing.T) {
	last := time.Unix(1000, 0)
	for step, want := range map[time.Duration]time.Duration{
		time.Second: time.Second, time.Nanosecond: time.Microsecond, 0: time.Microsecond, -time.Hour: time.Microsecond,
	} {
		if got := nextRenewTime(last, last.Add(step)).Sub(last); got != want {
			t.Errorf("clock moves by %v: renewTime by %v, want %v", step, got, want)
		}
	}
}

func TestOnlyAnErrorOfTheWorkIsAFailure(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		work context.Context
		err  error
		want string
	}{
		{t.Context(), nil, outcomeSucceeded},
		{t.Context(), io.EOF, outcomeFailed},
		{t.Context(), context.DeadlineExceeded, outcomeFailed},
		{t.Context(), context.Canceled, outcomeUnknown},
		{t.Context(), because(ErrLost, "of another claim"), outcomeUnknown},
		{ended, nil, outcomeUnknown},
		{ended, io.EOF, outcomeUnknown},
	} {
		if got := outcomeOf(c.work, c.err); got != c.want {
			t.Errorf("%v, with a context that has %v: got %s, want %s", c.err, c.work.Err(), got, c.want)
		}
	}
}
