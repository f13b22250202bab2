package konductor

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestWrongArgumentsAreRefusedWithoutARequest(t *testing.T) {
	var c *Client // any request panics
	ctx := t.Context()
	held := func(_ *Held, err error) error { return err }
	shelf := Kind{Name: "Shelf", Resource: "shelves", ClaimName: "Loan", ClaimResource: "loans"}
	for _, test := range []struct {
		err  error
		want says
	}{
		{c.Semaphore("q").Do(ctx, 0, nil), "semaphore q: refused: n is 0"},
		{c.Pool("q").Do(ctx, -1, nil), "n is -1"},
		{c.RateLimit("q").WaitN(ctx, -1), "n is -1"},
		{c.Semaphore("q").Key("a\xff").Do(ctx, 1, nil), `"a\xff" is not UTF-8`},
		{c.Once("q").Key("verbatim:\xc3").Do(ctx, nil), "is not UTF-8"},
		{c.RateLimit("q").Key("\xff").Wait(ctx), "is not UTF-8"},
		{c.RateLimit("q").Key("\xff").Pause(ctx, time.Second), "is not UTF-8"},
		{c.Barrier("q").Arrive(ctx, "\xff"), "is not UTF-8"},
		{c.Once("q").Key(" ").Do(ctx, nil), "Key has 0 bytes"},
		{c.Once("q").Key(strings.Repeat("é", 127)).Do(ctx, nil), "Key has 254 bytes"},
		{c.Semaphore("q").Key("k").WorkCreated(time.Time{}).Do(ctx, 1, nil), "is it set?"},
		{c.Semaphore("q").Key("k").WorkCreated(time.Unix(1705314600000, 0)).Do(ctx, 1, nil), "in the future"},
		{c.Semaphore("q").WorkCreated(time.Unix(1705314600, 0)).Do(ctx, 1, nil), "call Key too"},
		{c.Lease("q", WithTTL(30)).Do(ctx, nil), "WithTTL has 30ns"},
		{c.Lease("q", WithNote(strings.Repeat("x", 257))).Do(ctx, nil), "WithNote has 257 bytes"},
		{c.RateLimit("q", WithNote("\xff")).Wait(ctx), "is not UTF-8"},
		{c.RateLimit("q").Pause(ctx, 0), "Pause needs a positive duration"},
		{c.Custom(Kind{Name: "Shelf"}, "q").Do(ctx, nil), "needs a Name, a Resource"},
		{c.Custom(shelf, "q").Set("ttl", "1s").Do(ctx, nil), "use an Option"},
		{c.Custom(shelf, "q").Set("shelf", "other").Do(ctx, nil), "leave it out"},
		{c.Custom(shelf, "q").Set("mode", func() {}).Do(ctx, nil), "is not JSON"},
		{c.Custom(shelf, "q").Set("key", "\xff").Do(ctx, nil), "is not UTF-8"},
		{c.Custom(shelf, "q").Take(ctx), "call Do"},
		{c.Custom(rateLimitKind, "q").Do(ctx, nil), "call Take"},
		{held(c.Custom(onceKind, "q").Acquire(ctx)), "call Do"},
	} {
		if !errors.Is(test.err, ErrRefused) || !matches(test.err, test.want) {
			t.Errorf("got %v, want %q", test.err, test.want)
		}
	}
}

func TestRetryAfterIsTheNumberInTheStatus(t *testing.T) {
	for seconds, want := range map[int64]time.Duration{0: 0, 40: 40 * time.Second, 1 << 60: 9223372036 * time.Second} {
		denied := denial{class: ErrBusy, why: condition{Message: "it is used up; try again in 9s"}, retryAfterSeconds: seconds}
		err := fmt.Errorf("ratelimit a/q: %w", errors.Join(denied, nil))
		if got, ok := RetryAfter(err); got != want || ok != (want > 0) {
			t.Errorf("%d: got %v, %v", seconds, got, ok)
		}
	}
}
