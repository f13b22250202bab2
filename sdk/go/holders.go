package konductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	selectors "k8s.io/apimachinery/pkg/fields"
)

const (
	holderLookupTimeout = 3 * time.Second
	defaultWaitMessage  = "its turn has not come" // the operator's, if a plugin has none
)

// A waitReason says why a claim waits. Its text gains the holders when their lookup has ended.
type waitReason struct {
	why     condition
	holders atomic.Value // a string
}

func (w *waitReason) Error() string {
	holders, _ := w.holders.Load().(string)
	if holders == "" {
		return w.why.String()
	}
	why := w.why
	if why.Message == defaultWaitMessage {
		why.Message = "in use"
	}
	return fmt.Sprintf("%v; when the wait began, %s", why, holders)
}

// explainWait looks up the holders once, in the background. A short wait costs no request.
func (r *request) explainWait(ctx context.Context, t target, why condition) *waitReason {
	w := &waitReason{why: why}
	if why.Reason == reasonQueued || !t.canNameHolders() {
		return w
	}
	go func() {
		if !sleep(ctx, sharedReadAge) {
			return
		}
		if key, hasKey := r.fields["key"].(string); hasKey && why.Reason != "Waiting" {
			w.holders.Store(t.holdersOfKey(ctx, key))
		} else {
			w.holders.Store(holdersInStatus(t.readShared(ctx, requestTimeout)))
		}
	}()
	return w
}

// explainDenial adds the holders of the request's key to ErrBusy.
func (r *request) explainDenial(ctx context.Context, t target, err error) error {
	if key, hasKey := r.fields["key"].(string); hasKey && errors.Is(err, ErrBusy) && t.canNameHolders() {
		if holders := t.holdersOfKey(ctx, key); holders != "" {
			return fmt.Errorf("%w; %s", err, holders)
		}
	}
	return err
}

func (t target) canNameHolders() bool { return !t.isElsewhere() && !t.kind.isConsumed() }

// holdersOfKey asks the API server's cache. It returns "" if RBAC forbids that, or if the CRDs cannot select by key.
func (t target) holdersOfKey(ctx context.Context, key string) string {
	ctx, cancel := context.WithTimeout(ctx, holderLookupTimeout)
	defer cancel()
	defer t.client.lanes.reads.enter(ctx)()
	selector := fmt.Sprintf("spec.%s=%s,spec.key=%s,status.phase!=Pending,status.phase!=Denied", t.kind.field(), t.name, selectors.EscapeValue(key))
	list, err := t.claims(t.client.api).list(ctx, metav1.ListOptions{FieldSelector: selector, ResourceVersion: "0"})
	if err != nil {
		return ""
	}
	var claims []fields
	for _, item := range list.Items {
		claims = append(claims, item.Object)
	}
	return heldBy("its key was", statusOf(t, nil, claims, nil, time.Time{}).Holders)
}

func holdersInStatus(primitive fields) string {
	subject := "it was"
	if units := at[int64](primitive, "status.inUse"); units > 1 {
		subject = fmt.Sprintf("%d units were", units)
	}
	return heldBy(subject, withOtherHolders(nil, primitive, nil))
}

// heldBy returns "" if there are no holders.
func heldBy(subject string, holders []ClaimStatus) string {
	const mostNamed = 3
	if len(holders) == 0 {
		return ""
	}
	var names []string
	for _, c := range holders[:min(len(holders), mostNamed)] {
		names = append(names, strconv.Quote(cmp.Or(c.Holder, c.Claim.Name)))
	}
	text := subject + " held by " + strings.Join(names, ", ")
	if len(holders) > mostNamed {
		text += " and others"
	}
	return text
}
