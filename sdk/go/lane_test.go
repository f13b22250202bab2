package konductor

import (
	"context"
	"testing"
	"time"
)

func TestLaneFreesEachSlotOnce(t *testing.T) {
	l := lane{width: 2, slow: time.Hour}
	leave := l.enter(t.Context())
	l.enter(t.Context())
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	l.enter(ended)() // it got no slot, so it frees none
	leave()
	leave()
	if l.inFlight != 1 {
		t.Errorf("%d slots are in use", l.inFlight)
	}
}

func TestRequestThatHangsStopsNoOther(t *testing.T) {
	l := lane{width: 1, slow: time.Nanosecond}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	l.enter(ctx)
	if l.enter(ctx); ctx.Err() != nil {
		t.Error("the second request got no slot")
	}
}

func TestRequestsTakeTurnsByPurposeObjectAndKey(t *testing.T) {
	var client Client
	var q turnQueue[rune]
	add := func(letters string, r *request) {
		path := r.turn()
		for _, letter := range letters {
			q.push(letter, path[:]...)
		}
	}
	rate := client.RateLimit("q")
	add("abcd", rate.Key("x").request(true))
	add("12", rate.Key("y").request(true))
	add("L", client.Lease("q").request(true))
	add("ttt", rate.Key("x").request(false))
	add("P", rate.Key("x").withField("pause", "1s").request(false))
	var order []rune
	for !q.isEmpty() {
		order = append(order, q.pop())
	}
	if string(order) != "atPLt1tb2cd" || len(q.branches) != 0 {
		t.Errorf("the order is %s, and %d branches are left", string(order), len(q.branches))
	}
}
