// Package plugintest tests a kind without a cluster. Make claims, let the kind decide, and look:
//
//	world := plugintest.New(t, kind, Spec{Steps: 2})
//	world.Ask("migrate", Fields{Step: 1})
//	world.Settle()
//	world.Expect("migrate", plugintest.Granted, "")
//
// A World applies no schema, so it fills in no defaults. It ends no claim by its TTL. The spec and the state pass through
// JSON for each decision, so each is like the first after a restart. Like the API server, a World rounds an integer in
// the state that does not fit into an int64. kondctl plugin verify checks the host's other rules.
package plugintest

import (
	"cmp"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"konductor.io/plugin"
	"konductor.io/plugin/internal/host"
	"konductor.io/plugin/internal/schema"
)

// Phase is what has become of a claim.
type Phase string

// A claim that has ended stays in its World, but the kind no longer sees it.
const (
	Waiting  Phase = "Waiting"
	Granted  Phase = "Granted"
	Revoked  Phase = "Revoked" // still holds
	Denied   Phase = "Denied"
	Skipped  Phase = "Skipped"
	Finished Phase = "Finished"
)

// Claim is a claim in a World. A test may change it between decisions, for example to report an Outcome.
type Claim[Fields any] struct {
	Name            string
	Fields          Fields
	Units, Priority int
	NoWait          bool
	Unknown         bool // for a holder: the host lacks its object
	Outcome         plugin.Outcome
	Deadline        time.Time

	Phase                  Phase
	Reason, Message, Given string // of the last verdict

	token              int64
	created, grantedAt time.Time
}

func (c *Claim[Fields]) holds() bool { return c.Phase == Granted || c.Phase == Revoked }

// World is one primitive and its claims. A test may change the first five fields between decisions.
type World[Spec, Fields, State, Status any] struct {
	Spec           Spec
	State          State
	Now            time.Time // only the test moves it
	MaxGrants      int       // of one decision; 0 is a pause
	FailuresInARow int       // only the test counts them

	Status      Status          // of the last decision
	Conditions  map[string]bool // of the last decision, by type
	LookAgainAt time.Time       // of the last decision; zero if it asked for none
	Events      []string        // the reasons of all decisions' Events, each once

	t                    testing.TB
	kind                 host.Kind
	fields               schema.Object
	claims               []*Claim[Fields]
	created, lastCreated time.Time
	lastToken            int64
	hasWarned            bool // about a rounded integer
}

// New fails the test if the kind's types, tags or flags are wrong.
func New[Spec, Fields, State, Status any](t testing.TB, kind plugin.Kind[Spec, Fields, State, Status], spec Spec) *World[Spec, Fields, State, Status] {
	t.Helper()
	now := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	w := &World[Spec, Fields, State, Status]{Spec: spec, Now: now, MaxGrants: 128, t: t, created: now}
	var err error
	w.kind, err = kind.Compile()
	w.must(err)
	w.fields, err = schema.Of(reflect.TypeFor[Fields](), schema.Claim)
	w.must(err)
	return w
}

// Ask makes a waiting claim that is younger than all others.
func (w *World[Spec, Fields, State, Status]) Ask(name string, fields Fields) *Claim[Fields] {
	w.t.Helper()
	if slices.ContainsFunc(w.claims, func(c *Claim[Fields]) bool { return c.Name == name }) {
		w.t.Fatalf("the claim %s exists already", name)
	}
	if w.lastCreated = w.lastCreated.Add(time.Microsecond); w.lastCreated.Before(w.Now) {
		w.lastCreated = w.Now
	}
	claim := &Claim[Fields]{Name: name, Fields: fields, Units: 1, Phase: Waiting, created: w.lastCreated}
	w.claims = append(w.claims, claim)
	return claim
}

// Claim fails the test if there is no such claim.
func (w *World[Spec, Fields, State, Status]) Claim(name string) *Claim[Fields] {
	w.t.Helper()
	i := slices.IndexFunc(w.claims, func(c *Claim[Fields]) bool { return c.Name == name })
	if i < 0 {
		w.t.Fatalf("there is no claim %s", name)
	}
	return w.claims[i]
}

// Release deletes a claim, as its release, the end of its Pod or its TTL do.
func (w *World[Spec, Fields, State, Status]) Release(name string) {
	w.t.Helper()
	gone := w.Claim(name)
	w.claims = slices.DeleteFunc(w.claims, func(c *Claim[Fields]) bool { return c == gone })
}

// Expect fails the test unless the claim has this phase and this reason.
func (w *World[Spec, Fields, State, Status]) Expect(name string, phase Phase, reason string) {
	w.t.Helper()
	if c := w.Claim(name); c.Phase != phase || c.Reason != reason {
		w.t.Fatalf("the claim %s is %s with the reason %q (%s), want %s with %q", name, c.Phase, c.Reason, c.Message, phase, reason)
	}
}

// Step calls Decide once and applies the decision, as the operator does. After an error nothing has changed.
func (w *World[Spec, Fields, State, Status]) Step() error {
	w.t.Helper()
	_, err := w.step()
	return err
}

// Settle repeats Step until no phase and no state changes. It fails the test after an error, or if that never happens.
func (w *World[Spec, Fields, State, Status]) Settle() {
	w.t.Helper()
	for range 100 + 3*len(w.claims) {
		changed, err := w.step()
		if w.must(err); !changed {
			return
		}
	}
	w.t.Fatal("Decide never comes to rest: each decision changes the state again")
}

func (w *World[Spec, Fields, State, Status]) step() (changed bool, err error) {
	w.t.Helper()
	claims := w.inOrder()
	in := w.input(claims)
	plan, err := w.kind.Decide(&in)
	if err != nil {
		return false, err
	}
	if changed = plan.State != nil; changed {
		w.store(plan.State)
	}
	w.Status = *new(Status)
	w.must(json.Unmarshal(plan.Status, &w.Status))
	w.LookAgainAt, w.Conditions = plan.LookAgainAt, map[string]bool{}
	for _, condition := range plan.Conditions {
		w.Conditions[condition.Type] = condition.Status
	}
	for _, event := range plan.Events {
		if !slices.Contains(w.Events, event.Reason) {
			w.Events = append(w.Events, event.Reason)
		}
	}
	verdicts, grants := make([]host.VerdictKind, len(claims)), 0
	for _, verdict := range plan.Verdicts {
		claim := claims[verdict.Index]
		if verdicts[verdict.Index] != 0 {
			w.t.Fatalf("Decide gives two verdicts on the claim %s", claim.Name)
		}
		verdicts[verdict.Index] = verdict.Kind
		before := claim.Phase
		w.apply(verdict, claim, plan.State == nil)
		changed = changed || claim.Phase != before
		if verdict.Kind == host.Grant {
			grants++
		}
	}
	for i, claim := range claims {
		// At MaxGrants, the next decision may still grant it.
		if claim.NoWait && claim.Phase == Waiting && verdicts[i] != host.Satisfied && grants < w.MaxGrants {
			claim.Phase, changed = Denied, true
		}
	}
	return changed, nil
}

// store sets the State to what the API server would return. The log explains a test that fails because of the difference.
func (w *World[Spec, Fields, State, Status]) store(state []byte) {
	w.t.Helper()
	stored, warning, err := host.Stored(state)
	w.must(err)
	if warning != "" && !w.hasWarned {
		w.hasWarned = true
		w.t.Log(warning)
	}
	w.State = *new(State)
	w.must(jsonv2.Unmarshal(stored, &w.State, schema.StateOptions))
}

func (w *World[Spec, Fields, State, Status]) apply(verdict host.Verdict, claim *Claim[Fields], isStateStored bool) {
	w.t.Helper()
	phase, isAllowed := claim.Phase, claim.Phase == Waiting
	switch verdict.Kind {
	case host.Wait:
		isAllowed = true
	case host.Grant:
		w.lastToken++
		phase, claim.token, claim.grantedAt, claim.Given = Granted, w.lastToken, w.Now, verdict.Given
		isAllowed = isAllowed && (verdict.Given == "") == (w.kind.GivenWord == "")
	case host.Deny:
		phase = Denied
	case host.Revoke:
		phase, isAllowed = Revoked, claim.holds()
	case host.Finish:
		phase, isAllowed = Finished, w.kind.HoldersReport && claim.holds() && claim.Outcome != ""
	case host.Satisfied:
		phase, isAllowed = Skipped, w.kind.HoldersReport && isAllowed
	}
	if !isAllowed {
		w.t.Fatalf("the host would not let the claim %s go from %s to %s: see the verdict's method in plugin.Decision", claim.Name, claim.Phase, phase)
	}
	if isStateStored || phase != Finished && phase != Skipped {
		claim.Phase, claim.Reason, claim.Message = phase, verdict.Reason, verdict.Message
	}
}

// inOrder returns the claims that the kind sees, in the host's order.
func (w *World[Spec, Fields, State, Status]) inOrder() []*Claim[Fields] {
	claims := slices.DeleteFunc(slices.Clone(w.claims), func(c *Claim[Fields]) bool { return !c.holds() && c.Phase != Waiting })
	slices.SortStableFunc(claims, func(a, b *Claim[Fields]) int {
		return cmp.Or(falseFirst(a.Unknown, b.Unknown), cmp.Compare(b.Priority, a.Priority))
	})
	return claims
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func (w *World[Spec, Fields, State, Status]) input(claims []*Claim[Fields]) host.Input {
	w.t.Helper()
	in := host.Input{Namespace: "default", Name: "test", UID: "test", Spec: w.encode(&w.Spec), State: w.encode(&w.State),
		Created: w.created, Now: w.Now, MaxGrants: w.MaxGrants, FailuresInARow: w.FailuresInARow}
	for _, c := range claims {
		shown := host.Claim{UID: c.Name + "@" + c.created.Format(time.RFC3339Nano), Key: "default/" + c.Name, Holder: c.Name,
			Holds: c.holds(), Revoked: c.Phase == Revoked, NoWait: c.NoWait, Units: int64(c.Units), Priority: int64(c.Priority),
			Token: c.token, GrantedAt: c.grantedAt, Deadline: c.Deadline, Outcome: string(c.Outcome), Given: c.Given}
		if !c.Unknown {
			shown.Created, shown.Fields = c.created, w.fields.Values(reflect.ValueOf(c.Fields))
		}
		in.Claims = append(in.Claims, shown)
	}
	return in
}

func (w *World[Spec, Fields, State, Status]) encode(value any) []byte {
	w.t.Helper()
	text, err := json.Marshal(value)
	w.must(err)
	return text
}

func (w *World[Spec, Fields, State, Status]) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}
