package konductor

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/klog/v2"

	"konductor.io/sdk/go/internal/clock"
)

// withdrawalTimeout is how long a caller that gives up tries to delete its claim.
// A claim that is left behind may be granted, and would block others for its whole TTL.
const withdrawalTimeout = 10 * time.Second

// A claim is a request to a primitive, such as a Permit or an Arrival. Its name is random, so no other process has a claim of that name.
type claim struct {
	object
	target   target
	uid      types.UID     // empty until create has succeeded
	sent     clock.Instant // before the first create
	mayExist bool          // false also if the claim must not be deleted
	mayCome  bool          // the API server may still be working on a create

	// takesOutcome is set while the operator would take the deletion of the claim for a success.
	takesOutcome bool

	annotations map[string]string // set them before create

	origin     *origin     // nil: the claim has no mark
	sweepTimer *time.Timer // see sweepWhileWaiting

	promises atomic.Bool // the claim waits, and each write must set the confirmsAnnotation

	mu        sync.Mutex
	renewTime time.Time // of the last renewal that was sent
}

func (t target) newClaim() *claim {
	name := fmt.Sprintf("%.46s-%016x", t.name, rand.Uint64())
	return &claim{object: object{t.claims(t.client.api), name}, target: t}
}

func (t target) claims(api dynamic.Interface) resource {
	return t.client.resource(api, scope{resource: t.kind.claims(), namespace: t.claimNamespace})
}

// manifest returns a claim with these fields in its spec. It names the Pod or the user, as the guards demand.
func (t target) manifest(name string, fields map[string]any, now time.Time) *unstructured.Unstructured {
	spec := map[string]any{t.kind.field(): t.name, "holder": t.who.holder(), "requestedAt": timestamp(now)}
	maps.Copy(spec, fields)
	if t.isElsewhere() {
		spec["namespace"] = t.namespace
	}
	m := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	m.SetGroupVersionKind(t.kind.groupVersion().WithKind(t.kind.ClaimName))
	m.SetName(name)
	if t.who.podUID != "" {
		spec["pod"] = map[string]any{"name": t.who.podName, "uid": t.who.podUID}
	} else if t.who.user != "" {
		m.SetAnnotations(map[string]string{"sync.konductor.io/user": t.who.user})
	}
	return m
}

func timestamp(t time.Time) string { return t.UTC().Format(metav1.RFC3339Micro) }

// create creates the claim once, however many answers are lost. Kubernetes deletes it with its owners.
func (c *claim) create(ctx context.Context, fields map[string]any, owners []metav1.OwnerReference) (*state, error) {
	defer c.api.client.lanes.creates.enter(ctx)()
	if fields["charge"] != nil {
		// The operator deletes a granted claim after twice UseWithin. A create that is repeated then would count again.
		limit := 2*c.target.kind.UseWithin - time.Second/2
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, limit, fmt.Errorf("%w within %v", ErrNoAnswer, limit))
		defer cancel()
	}
	c.sent = clock.Now()
	manifest := c.target.manifest(c.name, fields, time.Now())
	manifest.SetOwnerReferences(owners)
	for key, value := range c.annotations {
		_ = unstructured.SetNestedField(manifest.Object, value, "metadata", "annotations", key)
	}
	if c.promises.Load() {
		_ = unstructured.SetNestedField(manifest.Object, neverRenewed, "metadata", "annotations", confirmsAnnotation)
	}
	if c.origin != nil {
		c.origin.writeTo(manifest)
	}
	var s *state
	err := retry(ctx, func(context.Context) (err error) {
		// If the request ended with ctx, it could reach the API server after the withdrawal.
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		defer cancel()

		s, err = decode(c.api.create(attempt, manifest))
		c.mayCome = c.mayCome || mayStillWrite(err)
		if apierrors.IsAlreadyExists(err) {
			c.mayExist = true
			s, err = decode(c.api.get(attempt, c.name))
		}
		c.mayExist = c.mayExist || mayHaveWritten(err)
		return err
	})
	if err != nil {
		return nil, err
	}
	c.uid, c.mayCome = s.Metadata.UID, false
	return s, nil
}

// renew sends one renewal. It has the UID, so that it cannot renew another claim of the same name.
func (c *claim) renew(ctx context.Context) update {
	defer c.api.client.lanes.renewals.enter(ctx)()
	c.mu.Lock()
	c.renewTime = nextRenewTime(c.renewTime, time.Now())
	renewTime := timestamp(c.renewTime)
	c.mu.Unlock()
	promise := ""
	if c.promises.Load() {
		promise = fmt.Sprintf(`,"annotations":{%q:%q}`, confirmsAnnotation, renewTime)
	}
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q%s},"spec":{"renewTime":%q}}`, c.uid, promise, renewTime)
	api, sent := c.target.claims(c.target.client.renewals), clock.Now()
	s, err := decodeOrAbsent(api.patch(ctx, c.name, patch))
	return update{state: s, renewed: sent, err: err}
}

// keepRenewing renews a claim whose TTL began at since, and reports each result, until ctx ends.
// It repeats a refused renewal too: credentials and rights can come back.
func (c *claim) keepRenewing(ctx context.Context, since clock.Instant, ttl time.Duration, report func(update)) {
	next := since.Add(renewalInterval(ttl, rand.Float64()))
	for failures := 0; clock.SleepUntil(ctx, next); {
		// client-go would log an error if a grant or a release ended this request.
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewalTimeout(ttl))
		u := c.renew(attempt)
		cancel()
		if ctx.Err() != nil {
			return
		}
		report(u)
		if u.err == nil {
			failures, next = 0, u.renewed.Add(renewalInterval(ttl, rand.Float64()))
			continue
		}
		if failures == 0 {
			klog.FromContext(ctx).Error(u.err, "A renewal failed, trying again", "claim", c.name)
		}
		next = clock.Now().Add(min(backoff(failures, rand.Float64()), ttl/20-rand.N(ttl/40+1))) // holders that failed together spread out
		failures++
	}
}

// remove deletes the claim, also if ctx has ended. wasGone means that somebody else had deleted it.
func (c *claim) remove(ctx context.Context, timeout time.Duration) (wasGone bool, err error) {
	if !c.mayExist {
		return false, nil
	}
	ctx = context.WithoutCancel(ctx)
	defer c.api.client.lanes.releases.enter(ctx)()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var options metav1.DeleteOptions
	if c.uid != "" {
		options.Preconditions = &metav1.Preconditions{UID: &c.uid}
	}
	mayHaveDeleted := false
	err = retry(ctx, func(ctx context.Context) error {
		err := c.api.delete(ctx, c.name, options)
		if isAbsent(err) && c.mayCome {
			return errCreateUnderWay
		}
		if isAbsent(err) || apierrors.IsConflict(err) {
			wasGone = !mayHaveDeleted
			return nil
		}
		mayHaveDeleted = mayHaveDeleted || mayHaveWritten(err)
		return err
	})
	if err != nil {
		return false, c.leftBehind(err)
	}
	return wasGone, nil
}

// leftBehind has only the text of why, because that timeout is not the caller's.
func (c *claim) leftBehind(why error) error {
	return fmt.Errorf("the claim may stay until its TTL is over (%v); to free it now: kubectl delete -n %s %s %s",
		why, c.target.claimNamespace, c.target.kind.claims().GroupResource(), c.name)
}
