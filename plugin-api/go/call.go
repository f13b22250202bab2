package plugin

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"konductor.io/plugin/internal/host"
	"konductor.io/plugin/internal/schema"
)

// caller calls a kind's functions with the host's values.
type caller[Spec, Fields, State, Status any] struct {
	kind           Kind[Spec, Fields, State, Status]
	fields, status schema.Object
}

func (c caller[Spec, Fields, State, Status]) read(in *host.Input) (*Primitive[Spec, Fields, State, Status], error) {
	p := &Primitive[Spec, Fields, State, Status]{
		Namespace: in.Namespace, Name: in.Name, UID: in.UID, Created: in.Created, Now: in.Now,
		FailuresInARow: in.FailuresInARow, Claims: make([]Claim[Fields], len(in.Claims)),
	}
	if err := decode("spec", in.Spec, &p.Spec, json.DefaultOptionsV1()); err != nil {
		return nil, err
	}
	if err := decode("state", in.State, &p.State, schema.StateOptions); err != nil {
		return nil, explainRounding(err)
	}
	for i, from := range in.Claims {
		p.Claims[i] = Claim[Fields]{
			position: position(i), UID: from.UID, Key: from.Key, Holder: from.Holder,
			Holds: from.Holds, Revoked: from.Revoked, Unknown: from.Holds && from.Created.IsZero(), NoWait: from.NoWait,
			Units: int(from.Units), Priority: int(from.Priority), Token: from.Token,
			Created: from.Created, GrantedAt: from.GrantedAt, Deadline: from.Deadline,
			Outcome: Outcome(from.Outcome), Given: from.Given,
		}
		c.fields.Fill(reflect.ValueOf(&p.Claims[i].Fields).Elem(), from.Fields)
	}
	return p, nil
}

func (c caller[Spec, Fields, State, Status]) decide(in *host.Input) (_ *host.Plan, err error) {
	defer catch("Decide", &err)
	p, err := c.read(in)
	if err != nil {
		return nil, err
	}
	before, err := encode("state", &p.State, schema.StateOptions)
	if err != nil {
		return nil, err
	}
	d := Decision{grantsLeft: in.MaxGrants, now: in.Now}
	if err := c.kind.Decide(p, &d); err != nil {
		return nil, err
	}
	state, err := encode("state", &p.State, schema.StateOptions)
	if err != nil {
		return nil, err
	}
	// An unchanged state is not written, so it keeps the fields of a newer version of the plugin.
	if !bytes.Equal(state, before) {
		d.plan.State = state
		// This is no error, because a plugin that never compares the integer works with the rounded one.
		if _, warning, _ := host.Stored(state); warning != "" {
			d.Warning(stateRoundedReason, warning)
		}
	}
	status, err := encode("status", &p.Status, json.DefaultOptionsV1())
	if err != nil {
		return nil, err
	}
	if d.plan.Status, err = c.status.MergePatch(status); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(d.plan.Conditions, func(given host.Condition) bool { return given.Type == "Ready" }) {
		d.Condition("Ready", true, servingReason, "serves its claims")
	}
	return &d.plan, nil
}

func (c caller[Spec, Fields, State, Status]) describe(question *host.Question) (_ *host.Facts, err error) {
	defer catch("Describe", &err)
	p, err := c.read(&question.Input)
	if err != nil {
		return nil, err
	}
	if err := decode("status", question.Status, &p.Status, json.DefaultOptionsV1()); err != nil {
		return nil, err
	}
	f := Facts{HasClaims: question.HasClaims, Value: question.Value, now: question.Now}
	if err := c.kind.Describe(p, &f); err != nil {
		return nil, err
	}
	return &f.stated, nil
}

func decode(what string, text []byte, into any, options json.Options) error {
	if len(text) == 0 {
		return nil
	}
	if err := jsonv2.Unmarshal(text, into, options); err != nil {
		return fmt.Errorf("cannot read the %s: %w", what, err)
	}
	return nil
}

// explainRounding adds the cause to an error of decode, if the field's type cannot hold what the API server has made of
// a large integer.
func explainRounding(err error) error {
	var mismatch *json.UnmarshalTypeError
	if !errors.As(err, &mismatch) {
		return err
	}
	number, parseErr := strconv.ParseFloat(strings.TrimPrefix(mismatch.Value, "number "), 64)
	if parseErr != nil || math.Abs(number) < 1<<63 {
		return err
	}
	return fmt.Errorf("%w. The API server rounds an integer that does not fit into an int64. %s", err, host.RoundingAdvice)
}

func encode(what string, value any, options json.Options) ([]byte, error) {
	text, err := jsonv2.Marshal(value, options)
	if err != nil {
		return nil, fmt.Errorf("cannot write the %s: %w", what, err)
	}
	return text, nil
}

// catch must be deferred. It turns a panic into an error that names the line, which outlasts the operator's log.
func catch(function string, err *error) {
	value := recover()
	if value == nil {
		return
	}
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	frame, more := frames.Next()
	for more && (strings.HasPrefix(frame.Function, "runtime.") || strings.HasPrefix(frame.Function, "internal/")) {
		frame, more = frames.Next()
	}
	*err = host.Panic(fmt.Sprintf("%s has panicked at %s:%d: %v", function, path.Base(frame.File), frame.Line, value))
}
