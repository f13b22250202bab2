package konductor

import (
	"context"
	"slices"
	"testing"
	"time"

	"konductor.io/sdk/go/internal/clock"
)

const testInterval = 20 * time.Millisecond

func stockAtTheBurst(change func(*stock)) *stock {
	s := &stock{calls: 1, units: 1, run: 1000, grants: 100, ceiling: 1, ceilingExpires: 1 << 40, fits: 1, knowsSchedules: true}
	change(s)
	return s
}

// scheduledStock returns a stock with a schedule that begins at 0.
func scheduledStock(size, upTo int) *stock {
	return stockAtTheBurst(func(s *stock) {
		s.units = 26
		s.add(batchRequest{size, true, upTo}, receipt{0, schedule{min(upTo-size, 25), testInterval}}, 0)
	})
}

func takeAll(s *stock, now clock.Instant) (count int) {
	for _, ok := s.take(1, now); ok; _, ok = s.take(1, now) {
		count++
	}
	return count
}

func TestOneUnitIsDueAfterEachIntervalForHalfASecond(t *testing.T) {
	for upTo, want := range map[int]int{100: 26, 3: 3} {
		s, now := scheduledStock(1, upTo), clock.Instant(0)
		for unit := 1; unit <= want; unit++ {
			count := takeAll(s, now)
			wait, ok := s.untilDue(1, now)
			if count != 1 || ok != (unit < want) || ok && wait != testInterval {
				t.Fatalf("upTo %d, unit %d: got %d units, and then %v, %v", upTo, unit, count, wait, ok)
			}
			now = now.Add(wait)
		}
	}
}

func TestUnusedUnitsAddUpToNoBurstAndExpireAfterASecond(t *testing.T) {
	s := scheduledStock(1, 100)
	for _, c := range []struct {
		at   time.Duration
		want int
	}{{0, 1}, {900 * time.Millisecond, 2}, {time.Second, 0}} {
		if got := takeAll(s, clock.Instant(c.at)); got != c.want {
			t.Errorf("at %v: got %d units, want %d", c.at, got, c.want)
		}
	}
}

func TestScheduleServesOnlyCallsThatAreKnownToFitTheBurst(t *testing.T) {
	for n, want := range map[int]bool{3: true, 4: false} {
		if _, ok := scheduledStock(3, 100).take(n, clock.Instant(400*time.Millisecond)); ok != want {
			t.Errorf("%d units: got %v", n, ok)
		}
	}
}

func TestRequestOfASchedule(t *testing.T) {
	ones := func(n int) []int { return slices.Repeat([]int{1}, n) }
	with, unchanged := stockAtTheBurst, func(*stock) {}
	young := scheduledStock(1, 100)
	young.grants = 2
	for name, c := range map[string]struct {
		stock   *stock
		waiting []int
		want    batchRequest
	}{
		"the burst is too small":             {with(unchanged), ones(70), batchRequest{1, true, 70}},
		"one caller":                         {with(unchanged), ones(1), batchRequest{1, true, 2}},
		"the burst is large enough":          {with(func(s *stock) { s.ceiling, s.fits = 2, 2 }), ones(1), batchRequest{2, true, 0}},
		"a slow rate":                        {with(func(s *stock) { s.throttled = time.Second }), ones(70), batchRequest{1, true, 0}},
		"a size that may be above the burst": {with(unchanged), []int{2, 2}, batchRequest{2, true, 0}},
		"the first one does not wait":        {with(func(s *stock) { s.knowsSchedules = false }), ones(1), batchRequest{1, false, 2}},
		"an older operator":                  {with(func(s *stock) { s.noteDeniedSchedule(false, 0, 0) }), ones(1), batchRequest{1, true, 0}},
		"a lowered burst":                    {with(func(s *stock) { s.noteDeniedSchedule(false, 0, 0); s.noteTooLarge(2, 0) }), ones(1), batchRequest{1, false, 2}},
		"callers keep up with a schedule":    {scheduledStock(1, 100), ones(1), batchRequest{1, true, 79}},
		"the rest of a crowd":                {young, ones(30), batchRequest{1, true, 4}},
	} {
		if got := c.stock.nextRequest(c.waiting, 0); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestDeniedScheduleFailsNoCaller(t *testing.T) {
	for class, isBusy := range map[error]bool{ErrBusy: true, ErrRefused: false} {
		waiter := &ticket{n: 1, wait: true, answer: make(chan ticketAnswer, 1)}
		line := rateLine{tickets: []*ticket{waiter}}
		d := &draw{batchRequest: batchRequest{1, false, 9}, first: waiter, isTry: true, ctx: context.Background()}
		line.concludeLocked(d, receipt{}, denial{class: class})
		if s := line.stock; len(waiter.answer) > 0 || s.knowsSchedules != isBusy || (s.noScheduleUntil == 0) != isBusy {
			t.Errorf("%v: %d answers, and the stock is %+v", class, len(waiter.answer), s)
		}
	}
}
