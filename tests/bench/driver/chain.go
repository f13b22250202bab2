package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	warmUp = 3   // rounds that do not count: connections, caches, pages
	queue  = "q" // the semaphore
	much   = 1000
	// A claim that is not strictly newer than its primitive, in whole seconds, costs Konductor a write more, once.
	olderThanClaims = 1100 * time.Millisecond
)

// prepare makes the semaphore of a run and connects its clients; with `standing` it starts the stand-in too.
func prepare(ctx context.Context, o *options, limit int, standing bool) (*connection, chan event, error) {
	client, err := connect(o)
	if err != nil {
		return nil, nil, err
	}
	wanted := semaphore(queue, limit)
	if o.keys {
		wanted = keyedSemaphore(queue, 2*limit)
	}
	made, err := client.create(ctx, semaphores, wanted)
	if err != nil {
		return nil, nil, err
	}
	seen := make(chan event, 4096)
	if standing {
		if err := start(ctx, o, made, limit, seen); err != nil {
			return nil, nil, err
		}
	}
	pause(ctx, olderThanClaims, olderThanClaims)
	return client, seen, nil
}

func floorAcquire(ctx context.Context, o *options) error { return acquireRounds(ctx, o, true) }
func acquire(ctx context.Context, o *options) error      { return acquireRounds(ctx, o, false) }
func floorHandoff(ctx context.Context, o *options) error { return handoffRounds(ctx, o, true) }
func handoff(ctx context.Context, o *options) error      { return handoffRounds(ctx, o, false) }

// acquireRounds: one client at a time creates a claim and sees it granted; nobody else wants anything.
func acquireRounds(ctx context.Context, o *options, standing bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, events, err := prepare(ctx, o, much, standing)
	if err != nil {
		return err
	}
	return acquireEach(ctx, o, client, events, permits, func(name string) *unstructured.Unstructured { return permit(name, queue) })
}

// acquireEach creates one claim after the other, sees it granted, and deletes it.
func acquireEach(ctx context.Context, o *options, client *connection, events chan event, resource schema.GroupVersionResource,
	named func(string) *unstructured.Unstructured) error {
	for i := range warmUp + o.rounds {
		claim := named(fmt.Sprintf("a%05d", i))
		began := time.Now()
		created, err := client.create(ctx, resource, claim)
		if err != nil {
			return err
		}
		answered := time.Now()
		client.follow(ctx, resource, created, events)
		seen, err := await(ctx, events, "Granted")
		if err != nil {
			return err
		}
		if i >= warmUp {
			say(map[string]any{"ms": milliseconds(seen.at.Sub(began)), "create_ms": milliseconds(answered.Sub(began))})
		}
		pause(ctx, 20*time.Millisecond, 60*time.Millisecond)
		if err := client.delete(ctx, resource, created.GetName()); err != nil {
			return err
		}
		pause(ctx, 30*time.Millisecond, 120*time.Millisecond)
	}
	return nil
}

// floorBlock: one client creates a claim, sees it granted, and deletes it at once.
func floorBlock(ctx context.Context, o *options) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, events, err := prepare(ctx, o, much, true)
	if err == nil && o.client != "" {
		client, err = connect(&options{kubeconfig: o.client, namespace: o.namespace})
	}
	if err != nil {
		return err
	}
	for i := range warmUp + o.rounds {
		began := time.Now()
		created, err := client.create(ctx, permits, permit(fmt.Sprintf("b%05d", i), queue))
		if err != nil {
			return err
		}
		client.follow(ctx, permits, created, events)
		if _, err := await(ctx, events, "Granted"); err != nil {
			return err
		}
		if err := client.delete(ctx, permits, created.GetName()); err != nil {
			return err
		}
		if i >= warmUp {
			say(map[string]any{"ms": milliseconds(time.Since(began))})
		}
		pause(ctx, 30*time.Millisecond, 120*time.Millisecond)
	}
	return nil
}

// handoffRounds: all permits are held; the oldest holder goes, and the next waiter sees that it is granted.
func handoffRounds(ctx context.Context, o *options, standing bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, events, err := prepare(ctx, o, o.holders, standing)
	if err != nil {
		return err
	}
	holders, err := fill(ctx, client, o.holders, o.workers, "Granted", holder)
	if err != nil {
		return err
	}
	next := func(i int) error { return join(ctx, client, events, i, 1) }
	if o.waiting > 0 {
		if err := join(ctx, client, events, 0, o.waiting+warmUp+o.rounds); err != nil {
			return err
		}
		next = func(int) error { return nil }
		pause(ctx, time.Second, 2*time.Second)
	}
	say(map[string]any{"at": "ready"})
	return handOn(ctx, o, client, events, holders, next)
}

// handOn deletes one holder after the other, the oldest first. Before each round `next` sees to it that a claim waits.
func handOn(ctx context.Context, o *options, client *connection, events <-chan event, holders []string, next func(i int) error) error {
	for i := range warmUp + o.rounds {
		if err := next(i); err != nil {
			return err
		}
		pause(ctx, 50*time.Millisecond, 250*time.Millisecond)
		began := time.Now()
		if err := client.delete(ctx, permits, holders[i]); err != nil {
			return err
		}
		answered := time.Now()
		seen, err := await(ctx, events, "Granted")
		if err != nil {
			return err
		}
		holders = append(holders, seen.claim.GetName())
		if i >= warmUp {
			say(map[string]any{"ms": milliseconds(seen.at.Sub(began)), "delete_ms": milliseconds(answered.Sub(began))})
		}
	}
	return nil
}

// join adds waiting clients, each with a watch of its own, and returns when all were told that they wait.
func join(ctx context.Context, client *connection, events chan event, first, n int) error {
	err := each(ctx, n, 16, func(ctx2 context.Context, i int) error {
		created, err := client.create(ctx2, permits, permit(fmt.Sprintf("w%05d", first+i), queue))
		if err == nil {
			client.follow(ctx, permits, created, events)
		}
		return err
	})
	for i := 0; i < n && err == nil; i++ {
		_, err = await(ctx, events, "Pending")
	}
	return err
}
