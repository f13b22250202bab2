package konductortest_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	konductor "konductor.io/sdk/go"
	"konductor.io/sdk/go/konductortest"
)

// The tests that the fake shares with a real cluster are in internal/clustertest/same_rules_test.go.

func Example() {
	fake := konductortest.NewFake()
	quota := fake.Semaphore("api-quota", konductortest.SemaphoreSpec{Permits: 2})
	err := fake.Client().Semaphore("api-quota").Do(context.Background(), 1, func(ctx context.Context, held *konductor.Held) error {
		fmt.Println(quota.Holders(), held.Check())
		quota.Lose()
		return held.Check()
	})
	fmt.Println(quota.Holders(), errors.Is(err, konductor.ErrLost))
	// Output:
	// 1 <nil>
	// 0 true
}

func TestTestEndsTheWaits(t *testing.T) {
	fake := konductortest.NewFake()
	client, results := fake.Client(), make(chan error)
	open, failed := fake.Gate("open"), fake.Gate("failed")
	barrier := fake.Barrier("other/b", konductortest.BarrierSpec{Expected: 2})
	for _, c := range []struct {
		wait func(context.Context) error
		end  func()
		want error
	}{
		{client.Gate("open").Wait, open.Open, nil},
		{client.Gate("failed").Wait, failed.Fail, konductor.ErrFailed},
		{client.Gate("later").Wait, func() { fake.Gate("later").Open() }, nil},
		{func(ctx context.Context) error { return client.Barrier("other/b").ArriveAndWait(ctx, "ann") }, barrier.Fail, konductor.ErrFailed},
	} {
		go func() { results <- c.wait(t.Context()) }()
		if c.end(); !errors.Is(<-results, c.want) {
			t.Errorf("want %v", c.want)
		}
	}
}

func TestMissingObjectIsNotWaitedFor(t *testing.T) {
	if _, err := konductortest.NewFake().Client().Lease("absent").Acquire(t.Context()); !errors.Is(err, konductor.ErrNotFound) {
		t.Error(err)
	}
}

func TestMistakesOfATestPanic(t *testing.T) {
	for name, mistake := range map[string]func(*konductortest.Fake){
		"same name":       func(f *konductortest.Fake) { f.Lease("q"); f.Lease("default/q") },
		"same item":       func(f *konductortest.Fake) { f.Pool("q", "a", "a") },
		"nobody expected": func(f *konductortest.Fake) { f.Barrier("q", konductortest.BarrierSpec{}) },
		"nothing to lose": func(f *konductortest.Fake) { f.Lease("q").Lose() },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("no panic")
				}
			}()
			mistake(konductortest.NewFake())
		})
	}
}
