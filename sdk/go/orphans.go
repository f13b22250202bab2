package konductor

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/klog/v2"

	"konductor.io/sdk/go/internal/clock"
	"konductor.io/sdk/go/internal/mark"
)

// An orphan is a claim whose process has ended in a Pod that still runs. kondctl has the same marks and rules
// (docs/internals/design.md#orphaned-claims).
const (
	networkLabel        = "sync.konductor.io/network"
	socketLabel         = "sync.konductor.io/socket"
	containerAnnotation = "sync.konductor.io/container"

	sweepDelay         = 3 * time.Second
	sweepTimeout       = 5 * time.Minute
	longestDenialDelay = 3 * time.Second
)

// An origin is the process that has made a claim.
type origin struct {
	mark.Mark
	podUID, container string
}

var ownMounts = sync.OnceValue(func() string {
	mounts, _ := os.ReadFile("/proc/self/mountinfo")
	return string(mounts)
})

// origin returns nil if the claims on this target get no mark.
func (t target) origin() *origin {
	if t.who.podUID == "" || t.kind.isConsumed() {
		return nil
	}
	own, ok := mark.Own()
	if !ok {
		return nil
	}
	return &origin{own, t.who.podUID, containerIn(ownMounts(), t.who.podUID)}
}

// containerIn returns the name of this container, or "" if it is unknown.
// The kubelet mounts a file of pods/UID/containers/NAME into each container, for the termination message.
func containerIn(mounts, podUID string) (found string) {
	for _, rest := range strings.Split(mounts, "/"+podUID+"/containers/")[1:] {
		name, _, _ := strings.Cut(rest, "/")
		if found != "" && name != found {
			return ""
		}
		found = name
	}
	return found
}

func (o *origin) writeTo(claim *unstructured.Unstructured) {
	claim.SetLabels(map[string]string{networkLabel: o.Network, socketLabel: o.Socket})
	if o.container != "" {
		_ = unstructured.SetNestedField(claim.Object, o.container, "metadata", "annotations", containerAnnotation)
	}
}

// orphansIn returns the orphans of this container. Waiting claims come first: they would be granted if a holder were
// deleted before them.
func (o *origin) orphansIn(claims []unstructured.Unstructured, isDead func(mark.Mark) bool) []unstructured.Unstructured {
	var waiters, holders []unstructured.Unstructured
	dead := map[mark.Mark]bool{}
	for _, c := range claims {
		text := func(path ...string) string {
			value, _, _ := unstructured.NestedString(c.Object, path...)
			return value
		}
		phase := text("status", "phase")
		isOurs := text("spec", "pod", "uid") == o.podUID && c.GetAnnotations()[containerAnnotation] == o.container
		// The deletion of a claim with an outcome would lose that outcome.
		if !isOurs || hasEnded(phase) || text("spec", "outcome") != "" || text("status", "lifetime") == "Pod" {
			continue
		}
		m := mark.Mark{Network: c.GetLabels()[networkLabel], Socket: c.GetLabels()[socketLabel]}
		if _, isKnown := dead[m]; !isKnown {
			dead[m] = isDead(m)
		}
		if dead[m] && (phase == "" || phase == phasePending) {
			waiters = append(waiters, c)
		} else if dead[m] {
			holders = append(holders, c)
		}
	}
	return slices.Concat(waiters, holders)
}

// A sweep deletes the orphans of one kind. One is enough, because all processes of a container end before it restarts.
type sweep struct {
	done      chan struct{}
	began     clock.Instant
	deletedAt clock.Instant // when the last deletion was answered. Read it only after done
}

// sweep starts the sweep of the claim's kind, unless the client has done so. The claim must have an origin.
func (c *claim) sweep(ctx context.Context) *sweep {
	s := &sweep{done: make(chan struct{}), began: clock.Now()}
	if known, isKnown := c.api.client.sweeps.LoadOrStore(c.api.scope, s); isKnown {
		return known.(*sweep)
	}
	go func() {
		defer close(s.done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sweepTimeout)
		defer cancel()
		if err := s.run(ctx, c.api, c.origin); err != nil {
			klog.FromContext(ctx).Error(err, "If this container has restarted, its previous claims stay until they expire")
		}
		if ctx.Err() != nil {
			c.api.client.sweeps.Delete(c.api.scope)
		}
	}()
	return s
}

func (s *sweep) run(ctx context.Context, claims resource, own *origin) error {
	var list *unstructured.UnstructuredList
	err := retry(ctx, func(ctx context.Context) (err error) {
		list, err = claims.list(ctx, metav1.ListOptions{LabelSelector: networkLabel + "=" + own.Network + "," + socketLabel + "!=" + own.Socket})
		return err
	})
	if err != nil {
		return err
	}
	for _, orphan := range own.orphansIn(list.Items, mark.Mark.HasEnded) {
		reportUnknown(ctx, claims, orphan)
		err := retry(ctx, func(ctx context.Context) error {
			err := claims.delete(ctx, orphan.GetName(), *metav1.NewPreconditionDeleteOptions(string(orphan.GetUID())))
			if isAbsent(err) || apierrors.IsConflict(err) {
				return nil
			}
			return err
		})
		if err != nil {
			return err
		}
		s.deletedAt = clock.Now()
		klog.FromContext(ctx).Info("Deleted a claim that an ended process of this container had left", "claim", orphan.GetName())
	}
	return nil
}

// reportUnknown keeps the deletion of an orphan from meaning a success. If the report fails, the deletion is still
// better than a claim that stays.
func reportUnknown(ctx context.Context, claims resource, orphan unstructured.Unstructured) {
	if s, err := decode(&orphan, nil); err != nil || !s.Status.TakesOutcome || s.Status.Phase != phaseGranted {
		return
	}
	_ = retry(ctx, func(ctx context.Context) error {
		_, err := claims.patch(ctx, orphan.GetName(), outcomePatch(orphan.GetUID(), outcomeUnknown))
		return err
	})
}

// sweepWhileWaiting starts the sweep for a claim that is Pending.
func (c *claim) sweepWhileWaiting(ctx context.Context, s *state) {
	switch {
	case c.origin == nil:
	case s.condition("Granted").Reason != reasonQueued:
		c.sweep(ctx)
	case c.sweepTimer == nil:
		c.sweepTimer = time.AfterFunc(sweepDelay, func() { c.sweep(ctx) })
	}
}

// sweepAfterDenial reports whether err is a denial that may be due to orphans, which are gone by now.
func (c *claim) sweepAfterDenial(ctx context.Context, err error) bool {
	var d denial
	if c.origin == nil || !errors.As(err, &d) || d.why.Reason == "Superseded" {
		return false
	}
	s := c.sweep(ctx)
	select {
	case <-s.done:
	case <-ctx.Done():
	case <-time.After(longestDenialDelay - clock.Now().Sub(s.began)):
	}
	select {
	case <-s.done:
		return s.deletedAt > c.sent
	default:
		return false
	}
}
