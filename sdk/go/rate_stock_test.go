package konductor

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"konductor.io/sdk/go/internal/clock"
)

func TestStockHandsOutOnlyUnitsOfTheLastSecond(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var s stock
		var units []clock.Instant // the model: when each unit expires
		for now := clock.Instant(0); now.Sub(0) < 20*time.Second; now = now.Add(time.Duration(random.IntN(300)) * time.Millisecond) {
			for len(units) > 0 && units[0] <= now {
				units = units[1:]
			}
			n := 1 + random.IntN(5)
			expires, ok := s.take(n, now)
			if ok != (len(units) >= n) || ok && expires != units[0] {
				t.Fatalf("seed %d: take(%d) at %v returns %v, %v with %v", seed, n, now, expires, ok, units)
			}
			if ok {
				units = units[n:]
				continue
			}
			size := s.nextRequest([]int{n}, now).size
			if size < n {
				t.Fatalf("seed %d: a batch of %d for a call that needs %d", seed, size, n)
			}
			s.add(batchRequest{size: size}, receipt{seen: now}, 0)
			for range size {
				units = append(units, now.Add(time.Second))
			}
		}
	}
}

func TestBatchSizeFollowsTheDemand(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		stock      stock
		need, want int
		after      time.Duration
	}{
		"first call":           {stock{}, 3, 3, 0},
		"after a quiet second": {stock{run: 1000, calls: 100, units: 100}, 1, 1, 1000 * ms},
		"used up at once":      {stock{run: 1000, calls: 100, units: 100}, 1, 200, ms},
		"lasted for a cycle":   {stock{run: 1000, calls: 100, units: 100}, 1, 110, 400 * ms},
		"waited for the rate":  {stock{run: 1000, calls: 100, units: 100, throttled: 799 * ms}, 1, 60, ms},
		"large calls":          {stock{run: 1000, calls: 2, units: 1000}, 700, 2200, ms},
		"small after large":    {stock{run: 1000, calls: 2, units: 1000}, 7, 28, ms},
		"short run":            {stock{run: 3, calls: 1, units: 4000}, 4000, 4000, ms},
		"young run":            {stock{run: 20, calls: 8, units: 8}, 1, 6, ms},
		"burst is known":       {stock{run: 1000, calls: 100, units: 100, ceiling: 30, ceilingExpires: 1 << 40}, 1, 30, ms},
		"need above the burst": {stock{run: 1000, calls: 100, units: 100, ceiling: 30, ceilingExpires: 1 << 40}, 50, 50, ms},
		"burst was known":      {stock{run: 1000, calls: 100, units: 100, ceiling: 30}, 1, 200, ms},
		"largest count":        {stock{run: 1000, calls: 2, units: 1 << 31}, 1 << 29, largestBurst, ms},
	} {
		c.stock.grants = c.stock.run
		if got := c.stock.nextRequest([]int{c.need}, clock.Instant(c.after)); got != (batchRequest{c.want, true, 0}) {
			t.Errorf("%s: got %+v, want %d", name, got, c.want)
		}
	}
}

func TestRequestForSeveralCallers(t *testing.T) {
	ones := func(n int) []int { return slices.Repeat([]int{1}, n) }
	var denied, refused, renewed stock
	denied.forgetDemand()
	refused.noteTooLarge(1000, 0)
	renewed.forgetDemand()
	renewed.noteFirstCaller(clock.Instant(batchLifetime))
	for name, c := range map[string]struct {
		stock   stock
		waiting []int
		size    int
		mayWait bool
	}{
		"all callers try at once":          {stock{}, ones(1000), 1000, false},
		"different counts":                 {stock{}, []int{3, 500, 1}, 504, false},
		"the batch covers them anyway":     {stock{run: 1000, grants: 100, calls: 8, units: 8}, ones(16), 16, true},
		"the last callers of a crowd":      {stock{run: 990, grants: 3, calls: 900, units: 900}, ones(10), 10, true},
		"only whole calls below a refusal": {stock{ceiling: 10, ceilingExpires: 1 << 40}, []int{4, 4, 4, 1}, 8, false},
		"no more than any burst":           {stock{}, []int{largestBurst, 1}, largestBurst, true},
		"after a denied sum":               {denied, ones(1000), 1, true},
		"after a refused sum":              {refused, ones(1000), 1, true},
		"then a young run doubles":         {stock{run: 8, calls: 8, units: 8, hasFailed: true}, ones(1000), 16, true},
		"but only for callers that wait":   {stock{run: 1, calls: 1, units: 4000, hasFailed: true}, []int{4000, 1}, 4001, true},
		"and not at a slow rate":           {stock{run: 1000, calls: 1, units: 1, throttled: time.Second, hasFailed: true}, ones(1000), 1, true},
		"a new run tries again":            {renewed, ones(2), 2, false},
	} {
		if got := c.stock.nextRequest(c.waiting, 0); got != (batchRequest{c.size, c.mayWait, 0}) {
			t.Errorf("%s: got %+v, want %d, %v", name, got, c.size, c.mayWait)
		}
	}
}

func TestRunOfCallsWastesAtMostAQuarter(t *testing.T) {
	var s stock
	now := clock.Instant(0)
	for calls := 300; calls > 0; calls-- { // a long run must not make the next one hoard
		now = now.Add(2 * time.Second)
		s.noteFirstCaller(now)
		drawn := 0
		for range calls {
			for _, ok := s.take(1, now); !ok; _, ok = s.take(1, now) {
				r := s.nextRequest([]int{1}, now)
				s.add(r, receipt{seen: now}, 0)
				drawn += r.size
			}
		}
		if drawn > calls+(calls-1)/4 {
			t.Fatalf("%d calls have drawn %d units", calls, drawn)
		}
	}
}

func TestAgeOfAGrantIsNeverTooLow(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	some := func(most time.Duration) time.Duration { return time.Duration(random.Int64N(int64(most))) }
	for range 1000 {
		created := time.Unix(0, 0).Add(some(1000 * time.Hour)) // the API server's clock has any offset
		sending, waited, age := some(time.Second), some(time.Minute), some(10*time.Second)
		s := &state{Metadata: metadata{CreationTimestamp: metav1.NewTime(created.Truncate(time.Second))},
			Status: status{GrantedAt: metav1.NewTime(created.Add(waited))}}
		if got := ageOfGrant(s, sending+waited+age); got < age || got > age+sending+time.Second {
			t.Fatalf("got %v for a grant of %v ago, after %v of sending and %v in line", got, age, sending, waited)
		}
	}
}
