package konductor

import (
	"context"
	"testing"
	"time"
)

func TestLaneFreesEachSlotOnce(t *testing.T) {
	l := lane{make(chan struct{}, 2), time.Hour}
	leave := l.enter(t.Context())
	l.enter(t.Context())
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	l.enter(ended)() // it got no slot, so it frees none
	leave()
	leave()
	if len(l.slots) != 1 {
		t.Errorf("%d slots are in use", len(l.slots))
	}
}

func TestRequestThatHangsStopsNoOther(t *testing.T) {
	l := lane{make(chan struct{}, 1), time.Nanosecond}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	l.enter(ctx)
	if l.enter(ctx); ctx.Err() != nil {
		t.Error("the second request got no slot")
	}
}
