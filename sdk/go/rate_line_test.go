package konductor

import (
	"context"
	"errors"
	"testing"
)

func TestATryIsTurnedAwayOnlyIfTheOperatorHasFoundNoUnits(t *testing.T) {
	for reason, want := range map[string]int{"": 0, "Queued": 0, "Throttled": 1} {
		waiter, try := &ticket{n: 1, wait: true}, &ticket{n: 1, answer: make(chan ticketAnswer, 1)}
		d := &draw{first: waiter, ctx: context.Background(), inLineSince: 1}
		line := rateLine{rate: new(Client).RateLimit("api").primitive, tickets: []*ticket{waiter, try}, draw: d}
		line.onWaiting(d, errors.New("it waits"), reason)
		if got := len(try.answer); got != want {
			t.Errorf("reason %q: %d answers, want %d", reason, got, want)
		}
	}
}
