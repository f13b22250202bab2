package main

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
)

// gatedPod waits behind the scheduling gate of the semaphore.
func gatedPod() *unstructured.Unstructured {
	made := pod(fmt.Sprintf("gated-%d", time.Now().UnixNano()))
	made.Object["spec"].(object)["schedulingGates"] = []any{object{"name": "semaphore.sync.konductor.io/" + queue}}
	return made
}

// mayRun is true of a pod that has no gate and has not ended.
func mayRun(pod *unstructured.Unstructured) bool {
	left, _, _ := unstructured.NestedSlice(pod.Object, "spec", "schedulingGates")
	return len(left) == 0 && phase(pod) == "Pending"
}

func isOpened(e event) bool { return e.kind == watch.Modified && mayRun(e.claim) }

// floorGated makes a semaphore with one permit and its holder. Then it measures as gatedRounds does, against the stand-in.
func floorGated(ctx context.Context, o *options) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	client, err := connect(o)
	if err != nil {
		return err
	}
	made, err := client.create(ctx, semaphores, semaphore(queue, 1))
	if err != nil {
		return err
	}
	if err := startGatedStandIn(ctx, o, made, cancel); err != nil {
		return err
	}
	if err := addGatedPod(ctx, client, pods, isOpened); err != nil {
		return err
	}
	return gatedRounds(ctx, o)
}

// gatedRounds needs a pod that holds the only permit. In each round one more pod comes to wait, and then the holder ends.
func gatedRounds(ctx context.Context, o *options) error {
	client, err := connect(o)
	if err != nil {
		return err
	}
	holder, err := onlyOpenPod(ctx, client)
	if err != nil {
		return err
	}
	events, err := client.streamAll(ctx, pods)
	if err != nil {
		return err
	}
	for i := range warmUp + o.rounds {
		if err := addGatedPod(ctx, client, permits, inPhase("Pending")); err != nil {
			return err
		}
		pause(ctx, 50*time.Millisecond, 250*time.Millisecond)
		began := time.Now()
		if _, err := client.patch(ctx, pods, holder, object{"status": object{"phase": "Succeeded"}}, "status"); err != nil {
			return err
		}
		opened, err := firsts(ctx, events, 1, isOpened)
		if err != nil {
			return err
		}
		holder = opened[0].claim.GetName()
		if i >= warmUp {
			say(map[string]any{"ms": milliseconds(opened[0].at.Sub(began))})
		}
	}
	_, err = onlyOpenPod(ctx, client) // figures of a limit that does not hold would mean nothing
	return err
}

// addGatedPod creates one, and waits until a watch of the resource shows the wanted effect.
func addGatedPod(ctx context.Context, client *connection, resource schema.GroupVersionResource, wanted func(event) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	created, err := client.create(ctx, pods, gatedPod())
	if err != nil {
		return err
	}
	events := make(chan event, 64)
	// The test cluster has one etcd, so the resourceVersion of a pod is valid for all resources.
	go client.stream(ctx, resource, "", created.GetResourceVersion(), events, wanted)
	_, err = firsts(ctx, events, 1, wanted)
	return err
}

func onlyOpenPod(ctx context.Context, client *connection) (string, error) {
	list, err := client.of(pods).List(ctx, metav1.ListOptions{})
	if err != nil {
		return "", err
	}
	var open []string
	for _, one := range list.Items {
		if mayRun(&one) {
			open = append(open, one.GetName())
		}
	}
	if len(open) != 1 {
		return "", fmt.Errorf("one pod should hold the permit, but these have no gate: %v", open)
	}
	return open[0], nil
}
