package plugin

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"konductor.io/plugin/internal/host"
	"konductor.io/plugin/internal/schema"
)

type none = struct{}

func kindOf[Spec, Fields, State, Status any](verbs ...Verb) Kind[Spec, Fields, State, Status] {
	return Kind[Spec, Fields, State, Status]{Group: "example.com", Primitive: Resource{Kind: "GPUPool"}, Verbs: verbs,
		Decide: func(*Primitive[Spec, Fields, State, Status], *Decision) error { return nil }}
}

func compile(t *testing.T, kind AnyKind) host.Kind {
	t.Helper()
	compiled, err := kind.Compile()
	if err != nil {
		t.Fatal(err)
	}
	return compiled
}

func TestWrongDeclarationsNameTheirCause(t *testing.T) {
	type undocumented struct {
		A int `json:"a"`
	}
	type nanoseconds struct {
		A time.Duration `json:"a" doc:"a"`
	}
	type table struct {
		A map[string]int `json:"a" doc:"a"`
	}
	type tree struct {
		A []tree `json:"a" doc:"a"`
	}
	type wrongBound struct {
		A int `json:"a" doc:"a" min:"one"`
	}
	type forgetful struct{ Inner []struct{ count int } }
	for want, kind := range map[string]AnyKind{
		"undocumented.A: export the field, and give it the tags": kindOf[undocumented, none, none, none](),
		"nanoseconds.A: use plugin.Duration":                     kindOf[nanoseconds, none, none, none](),
		"table.A: a claim's field is":                            kindOf[none, table, none, none](),
		"table.A: use a slice":                                   kindOf[none, none, none, table](),
		"contains itself":                                        kindOf[tree, none, none, none](),
		"wrongBound.A: tag min":                                  kindOf[wrongBound, none, none, none](),
		"forgetful.Inner.count: export the field":                kindOf[none, none, forgetful, none](),
		"int is no struct":                                       kindOf[none, none, int, none](),
		"verb run: Fields has no":                                kindOf[none, none, none, none](Verb{Name: "run", Action: Run, Flags: []string{"a"}}),
		"Decide is missing":                                      Kind[none, none, none, none]{},
	} {
		if _, err := kind.Compile(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

// These types are made at run time, because go vet refuses some of them.
func TestWrongTagsAreNotIgnored(t *testing.T) {
	for _, c := range []struct {
		value      any
		tags, want string
	}{
		{0, `minimum:"1"`, "tag minimum: there are only"},
		{0, `min: "1" max:"3"`, "tag min: write it as"},
		{0, `min:"1" default:"0"`, "outside of the tags"},
		{0, `default:"1.5"`, "tag default"},
		{Duration{}, `max:"1h" default:"5h"`, "outside of the tags"},
		{"", `enum:"A B" default:"C"`, "not in the tag enum"},
		{"", `max:"1" default:"ab"`, "outside of the tags"},
		{false, `default:"1"`, "tag default"},
	} {
		field := reflect.StructField{Name: "A", Type: reflect.TypeOf(c.value), Tag: reflect.StructTag(`json:"a" doc:"a" ` + c.tags)}
		if _, err := schema.Of(reflect.StructOf([]reflect.StructField{field}), schema.Spec); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("for %s the error is %v, want %q", c.tags, err, c.want)
		}
	}
	twins := []reflect.StructField{{Name: "A", Type: reflect.TypeFor[int]()}, {Name: "B", Type: reflect.TypeFor[int](), Tag: `json:"A"`}}
	if schema.CheckState(reflect.StructOf(twins)) == nil {
		t.Error("a state may have two fields with one JSON name")
	}
}

func TestDeadlineThatHasPassedHidesNoLaterOne(t *testing.T) {
	d := Decision{now: time.Unix(10, 0)}
	for _, seconds := range []int64{9, 10, 12, 11} {
		d.LookAgainAt(time.Unix(seconds, 0))
	}
	if d.plan.LookAgainAt.Unix() != 11 {
		t.Errorf("it looks again at %v", d.plan.LookAgainAt)
	}
}

func TestTagsBecomeSchemaAndFlags(t *testing.T) {
	type spec struct {
		MaxSize int32  `json:"maxSize" min:"1" doc:"maxSize is the size."`
		Mode    string `json:"mode" enum:"A B" default:"A" doc:"m"`
	}
	flags := []string{"maxSize"}
	kind := compile(t, kindOf[spec, none, none, none](Verb{Action: Create, Flags: flags}, Verb{Action: Set, Flags: flags}))
	schema := `{"properties":{"maxSize":{"description":"maxSize is the size.","format":"int32","minimum":1,"type":"integer"},` +
		`"mode":{"default":"A","description":"m","enum":["A","B"],"type":"string"}},"required":["maxSize"]}`
	if kind.Primitive.SpecSchema != schema || kind.PrimitiveField != "gpuPool" {
		t.Errorf("the schema is %s, and the field %s", kind.Primitive.SpecSchema, kind.PrimitiveField)
	}
	flag := host.Flag{Field: host.Field{Path: "spec.maxSize", Type: host.Integer},
		Name: "max-size", Placeholder: "N", Help: "The size", Required: true, Minimum: 1, Maximum: 1<<31 - 1}
	if kind.Commands[0].Flags[0] != flag || kind.Commands[1].Flags[0].Required {
		t.Errorf("the commands are %+v", kind.Commands)
	}
}

func TestDecisionClearsOmittedStatusAndKeepsUnchangedState(t *testing.T) {
	type inner struct {
		B int `json:"b,omitempty" doc:"b"`
	}
	type status struct {
		A     string `json:"a,omitempty" doc:"a"`
		Inner inner  `json:"inner" doc:"inner"`
	}
	kind := compile(t, kindOf[none, none, inner, status]())
	plan, err := kind.Decide(&host.Input{State: []byte(`{"b": 1, "newer": 2}`)})
	if err != nil || plan.State != nil || string(plan.Status) != `{"a":null,"inner":{"b":null}}` {
		t.Errorf("the plan is %+v, and the error %v", plan, err)
	}
	if _, err := kind.Decide(&host.Input{State: []byte(`{"b": "one"}`)}); err == nil {
		t.Error("an unreadable state was taken for zero")
	}
}

func TestKindThatCountsFailuresSeesThemAndNeedsANewerHost(t *testing.T) {
	kind, seen := kindOf[none, none, none, none](), 0
	kind.Decide = func(p *Primitive[none, none, none, none], _ *Decision) error { seen = p.FailuresInARow; return nil }
	plain := compile(t, kind)
	kind.CountsFailures, kind.Pauses = true, true
	counting := compile(t, kind)
	if _, err := counting.Decide(&host.Input{FailuresInARow: 2}); err != nil || seen != 2 || !counting.Pauses {
		t.Errorf("Decide has seen %d failures of %+v: %v", seen, counting, err)
	}
	for want, kinds := range map[int][]host.Kind{4: {plain}, 7: {plain, counting}} {
		if got := (host.Plugin{Kinds: kinds}).MinMinor(); got != want {
			t.Errorf("the plugin needs the minor %d, want %d", got, want)
		}
	}
}
