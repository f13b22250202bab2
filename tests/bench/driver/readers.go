package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func rwLock(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: object{
		"apiVersion": apiVersion, "kind": "RWLock", "metadata": object{"name": name}, "spec": object{"ttl": "1h"},
	}}
}

// reader is what `kondctl rwlock acquire --read` creates.
func reader(name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: object{
		"apiVersion": apiVersion, "kind": "RWLockClaim", "metadata": object{"name": name},
		"spec": object{"rwLock": queue, "mode": "Read", "holder": name, "requestedAt": microTime(time.Now())},
	}}
}

// makeReaders leaves an RWLock behind that many readers hold.
func makeReaders(ctx context.Context, o *options) error {
	client, err := connect(o)
	if err != nil {
		return err
	}
	if _, err := client.create(ctx, rwLocks, rwLock(queue)); err != nil {
		return err
	}
	pause(ctx, olderThanClaims, olderThanClaims)
	for first := 0; first < o.holders; first += crowdSize {
		next := func(i int) *unstructured.Unstructured { return reader(fmt.Sprintf("r%05d", first+i)) }
		if _, err := fillWith(ctx, client, rwLockClaims, min(crowdSize, o.holders-first), o.workers, "Granted", next); err != nil {
			return err
		}
	}
	return nil
}

func readRounds(ctx context.Context, o *options) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	client, err := connect(o)
	if err != nil {
		return err
	}
	return acquireEach(ctx, o, client, make(chan event, 4096), rwLockClaims, reader)
}
