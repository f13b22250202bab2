package konductor

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A chargeScript runs charges in a bubble of synctest, whose time is virtual. The test answers each claim.
type chargeScript struct {
	queues  chargeQueues
	claims  chan sentCharge
	results []chan chargeResult
}

type sentCharge struct {
	units  int
	answer chan chargeResult
}

type chargeResult struct {
	remainder int
	err       error
}

func withCharges(t *testing.T, test func(*testing.T, *chargeScript)) {
	synctest.Test(t, func(t *testing.T) {
		s := &chargeScript{claims: make(chan sentCharge, 10)}
		test(t, s)
		if synctest.Wait(); len(s.claims) > 0 || len(s.queues.newest) > 0 {
			t.Errorf("%d further claims, and %d are remembered", len(s.claims), len(s.queues.newest))
		}
	})
}

// charge begins a call for each count, in this order.
func (s *chargeScript) charge(ctx context.Context, counts ...int) {
	for _, n := range counts {
		result := make(chan chargeResult, 1)
		s.results = append(s.results, result)
		go func() {
			remainder, err := s.queues.charge(ctx, chargeID{}, n, s.send)
			result <- chargeResult{remainder, err}
		}()
		synctest.Wait()
	}
}

func (s *chargeScript) send(ctx context.Context, n int) (int, error) {
	claim := sentCharge{n, make(chan chargeResult)}
	s.claims <- claim
	select {
	case a := <-claim.answer:
		return a.remainder, a.err
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
}

func (s *chargeScript) wantClaim(t *testing.T, units int) chan<- chargeResult {
	t.Helper()
	claim := <-s.claims
	if claim.units != units {
		t.Errorf("a claim has %d units, want %d", claim.units, units)
	}
	return claim.answer
}

func (s *chargeScript) wantResults(t *testing.T, want ...chargeResult) {
	t.Helper()
	for i, result := range s.results {
		if got := <-result; got.remainder != want[i].remainder || !errors.Is(got.err, want[i].err) {
			t.Errorf("call %d returns %v, want %v", i, got, want[i])
		}
	}
}

func TestChargesShareTheNextClaimAndItsRemainder(t *testing.T) {
	withCharges(t, func(t *testing.T, s *chargeScript) {
		s.charge(t.Context(), 1, 2, 3, 4)
		s.wantClaim(t, 1) <- chargeResult{}
		shared := s.wantClaim(t, 9)
		synctest.Wait()
		if slices.ContainsFunc(s.results[1:], func(result chan chargeResult) bool { return len(result) > 0 }) {
			t.Error("a call has returned before it was counted")
		}
		shared <- chargeResult{remainder: 6}
		s.wantResults(t, chargeResult{}, chargeResult{}, chargeResult{remainder: 2}, chargeResult{remainder: 4})
	})
}

func TestFailureOfAClaimReachesOnlyItsCharges(t *testing.T) {
	withCharges(t, func(t *testing.T, s *chargeScript) {
		s.charge(t.Context(), 1, 2, 3)
		s.wantClaim(t, 1) <- chargeResult{err: ErrNoAnswer}
		s.wantClaim(t, 5) <- chargeResult{err: ErrRefused}
		s.wantResults(t, chargeResult{err: ErrNoAnswer}, chargeResult{err: ErrRefused}, chargeResult{err: ErrRefused})
	})
}

func TestClaimWithoutAnAnswerDelaysTheNextForASecond(t *testing.T) {
	withCharges(t, func(t *testing.T, s *chargeScript) {
		began := time.Now()
		s.charge(t.Context(), 1, 2)
		first, second := s.wantClaim(t, 1), s.wantClaim(t, 2)
		if delay := time.Since(began); delay != time.Second {
			t.Errorf("the delay is %v", delay)
		}
		second <- chargeResult{}
		first <- chargeResult{}
	})
}

func TestNoClaimExceedsTheLargestCharge(t *testing.T) {
	withCharges(t, func(t *testing.T, s *chargeScript) {
		s.charge(t.Context(), 1, largestCharge-1, 1, 1)
		for _, units := range []int{1, largestCharge, 1} {
			s.wantClaim(t, units) <- chargeResult{}
		}
	})
}

func TestOnlyTheLastCallerThatLeavesWithdrawsACharge(t *testing.T) {
	withCharges(t, func(t *testing.T, s *chargeScript) {
		ctx, cancel := context.WithCancel(t.Context())
		s.charge(ctx, 1, 2)
		s.charge(t.Context(), 3)
		s.wantClaim(t, 1)
		cancel()
		shared := s.wantClaim(t, 5)
		synctest.Wait()
		shared <- chargeResult{remainder: 1}
		s.wantResults(t, chargeResult{err: context.Canceled}, chargeResult{err: context.Canceled}, chargeResult{remainder: 1})
	})
}
