package main

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
)

// gatedStandIn makes the writes between a pod's end and the next pod's open gate, for a semaphore with one permit.
// onPod makes those of the operator. onClaim learns of the grant by a watch, as `konductor pods` does. Neither reads an object.
type gatedStandIn struct {
	operator *standIn
	opener   *connection // has the account of `konductor pods`, so the admission policy judges its patch
	pods     sync.Map    // by the names of their claims
	held     sync.Map    // the claims that were granted, by the names of their pods
}

// startGatedStandIn runs one until the context ends.
func startGatedStandIn(ctx context.Context, o *options, of *unstructured.Unstructured, failed context.CancelCauseFunc) error {
	operator, err := newStandIn(o, of, 1)
	if err != nil {
		return err
	}
	opener, err := connect(&options{kubeconfig: o.opener, namespace: o.namespace})
	if err != nil {
		return err
	}
	podEvents, err := operator.api.streamAll(ctx, pods)
	if err != nil {
		return err
	}
	claimEvents, err := opener.streamAll(ctx, permits)
	if err != nil {
		return err
	}
	serve := func(events <-chan event, handle func(context.Context, event) error) {
		for e := range events {
			err := e.err
			if err == nil {
				err = handle(ctx, e)
			}
			if err != nil {
				failed(fmt.Errorf("the stand-in: %w", err))
				return
			}
		}
	}
	s := &gatedStandIn{operator: operator, opener: opener}
	go serve(podEvents, s.onPod)
	go serve(claimEvents, s.onClaim)
	return nil
}

func (s *gatedStandIn) onPod(ctx context.Context, e event) error {
	pod := e.claim
	if e.kind == watch.Added {
		claim, err := s.opener.create(ctx, permits, permitOfGatedPod(pod))
		if err != nil {
			return err
		}
		s.pods.Store(claim.GetName(), pod)
		return s.operator.handle(ctx, queue, event{kind: watch.Added, claim: claim})
	}
	stored, holds := s.held.Load(pod.GetName())
	if !holds || phase(pod) != "Succeeded" {
		return nil
	}
	claim := stored.(*unstructured.Unstructured)
	if _, err := s.operator.api.write(ctx, claimed(claim), end(claimed(claim), time.Now())); err != nil {
		return err
	}
	return s.operator.handle(ctx, queue, event{kind: watch.Deleted, claim: claim})
}

func (s *gatedStandIn) onClaim(ctx context.Context, e event) error {
	if phase(e.claim) != "Granted" {
		return nil
	}
	stored, _ := s.pods.Load(e.claim.GetName())
	pod := stored.(*unstructured.Unstructured)
	s.held.Store(pod.GetName(), e.claim)
	_, err := s.opener.patch(ctx, pods, pod.GetName(), opening(pod, e.claim, time.Now()))
	return err
}

// permitOfGatedPod is what `konductor pods` creates.
func permitOfGatedPod(pod *unstructured.Unstructured) *unstructured.Unstructured {
	uid := string(pod.GetUID())
	claim := permit(queue+"-"+uid, queue)
	claim.SetLabels(map[string]string{"sync.konductor.io/gated-pod": uid})
	claim.SetAnnotations(map[string]string{"sync.konductor.io/irrevocable": ""})
	spec := claim.Object["spec"].(object)
	spec["holder"], spec["lifetime"], spec["pod"] = "pod/"+pod.GetName(), "Pod", object{"name": pod.GetName(), "uid": uid}
	return claim
}

// opening is the patch by which `konductor pods` opens a gate.
func opening(pod, claim *unstructured.Unstructured, at time.Time) object {
	token, _, _ := unstructured.NestedInt64(claim.Object, "status", "token")
	metadata := preconditions(string(pod.GetUID()), pod.GetResourceVersion())
	metadata["annotations"] = object{
		"sync.konductor.io/token": strconv.FormatInt(token, 10), "sync.konductor.io/started": string(claim.GetUID()),
		"sync.konductor.io/opened-at": microTime(at), "sync.konductor.io/waiting": nil,
	}
	return object{"metadata": metadata, "spec": object{"schedulingGates": nil}}
}
