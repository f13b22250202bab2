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
	mostNamed           = 3 // holders in one message
	holderLookupTimeout = 3 * time.Second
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
	if why.hasDefaultMessage() {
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
			primitive := t.readShared(ctx, requestTimeout)
			w.holders.Store(heldBy(subjectOf(primitive), t.withNotes(ctx, withOtherHolders(nil, primitive, nil)), time.Now()))
		}
	}()
	return w
}

// explainDenial adds the holders to ErrBusy: those of the request's key, or else those of the primitive.
func (r *request) explainDenial(ctx context.Context, t target, err error) error {
	if !errors.Is(err, ErrBusy) || !t.canNameHolders() {
		return err
	}
	// A shared read does not end with ctx, and must not keep the caller beyond it.
	ctx, cancel := context.WithTimeout(ctx, holderLookupTimeout)
	defer cancel()
	found := make(chan string, 1)
	go func() {
		holders := ""
		if key, hasKey := r.fields["key"].(string); hasKey {
			holders = t.holdersOfKey(ctx, key)
		}
		if holders == "" {
			holders = t.presentHolders(ctx)
		}
		found <- holders
	}()
	select {
	case holders := <-found:
		if holders != "" {
			return fmt.Errorf("%w; %s", err, holders)
		}
	case <-ctx.Done():
	}
	return err
}

// presentHolders lists nothing, so a caller can try in a loop however many claims there are. Several holders come from
// shared reads. A single holder is read each time, because the message must not name one that has just left.
func (t target) presentHolders(ctx context.Context) string {
	primitive := t.readShared(ctx, holderLookupTimeout)
	for isShared := true; ; isShared = false {
		holders := withOtherHolders(nil, primitive, nil)
		if len(holders) > 1 || len(holders) == 1 && holders[0].Claim.Namespace != t.namespace {
			return heldBy(subjectOf(primitive), t.withNotes(ctx, holders), time.Now())
		}
		if len(holders) == 1 {
			claim := t.claimOf(holders[0]).readOnce(ctx, holderLookupTimeout)
			if claim != nil && !hasEnded(at[string](claim, "status.phase")) {
				return heldBy(subjectOf(primitive), []ClaimStatus{claimStatusOf(t.kind, primitive, claim)}, time.Now())
			}
		}
		if !isShared || primitive == nil {
			return heldBy(subjectOf(primitive), holders, time.Now())
		}
		primitive = t.primitive().readOnce(ctx, holderLookupTimeout)
	}
}

// withNotes reads the notes of the holders that a message names, unless they are in another namespace.
func (t target) withNotes(ctx context.Context, holders []ClaimStatus) []ClaimStatus {
	for i, holder := range holders[:min(len(holders), mostNamed)] {
		if holder.Claim.Namespace == t.namespace && ctx.Err() == nil {
			holders[i].Note = noteOf(t.claimOf(holder).readShared(ctx, holderLookupTimeout))
		}
	}
	return holders
}

func (t target) claimOf(holder ClaimStatus) object {
	return object{t.claims(t.client.api), holder.Claim.Name}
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
	return heldBy("its key was", statusOf(t, nil, claims, nil, time.Time{}).Holders, time.Now())
}

func subjectOf(primitive fields) string {
	if units := at[int64](primitive, "status.inUse"); units > 1 {
		return fmt.Sprintf("%d units were", units)
	}
	return "it was"
}

// heldBy returns "" if there are no holders.
func heldBy(subject string, holders []ClaimStatus, now time.Time) string {
	if len(holders) == 0 {
		return ""
	}
	var names []string
	for _, c := range holders[:min(len(holders), mostNamed)] {
		names = append(names, describeHolder(c, now))
	}
	text := subject + " held by " + strings.Join(names, ", ")
	if len(holders) > mostNamed {
		text += " and others"
	}
	return text
}

// joiners undoes the escapes of two invisible characters that are ordinary spelling, as in Persian and in emoji.
var joiners = strings.NewReplacer(`\\`, `\\`, `\u200c`, "\u200c", `\u200d`, "\u200d")

// describeHolder returns `"ann" (for 3m5s, note "demo")`.
func describeHolder(c ClaimStatus, now time.Time) string {
	var facts []string
	if !c.Since.IsZero() {
		facts = append(facts, fmt.Sprint("for ", max(now.Sub(c.Since), 0).Truncate(time.Second)))
	}
	if c.Note != "" {
		facts = append(facts, "note "+joiners.Replace(strconv.Quote(c.Note)))
	}
	name := strconv.Quote(cmp.Or(c.Holder, c.Claim.Name))
	if len(facts) == 0 {
		return name
	}
	return fmt.Sprintf("%s (%s)", name, strings.Join(facts, ", "))
}
