package plugin

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"konductor.io/plugin/internal/host"
	"konductor.io/plugin/internal/schema"
)

// Compile is for the other packages of this module, and may change with each release.
func (p Plugin) Compile() (host.Plugin, error) {
	compiled := host.Plugin{Name: p.name, Version: p.version}
	for _, kind := range p.kinds {
		next, err := kind.Compile()
		if err != nil {
			return compiled, err
		}
		compiled.Kinds = append(compiled.Kinds, next)
	}
	return compiled, nil
}

// Compile is for the other packages of this module, and may change with each release.
func (k Kind[Spec, Fields, State, Status]) Compile() (host.Kind, error) {
	spec, specErr := schema.Of(reflect.TypeFor[Spec](), schema.Spec)
	fields, fieldsErr := schema.Of(reflect.TypeFor[Fields](), schema.Claim)
	status, statusErr := schema.Of(reflect.TypeFor[Status](), schema.Status)
	if err := errors.Join(k.check(), specErr, fieldsErr, statusErr, schema.CheckState(reflect.TypeFor[State]())); err != nil {
		return host.Kind{}, fmt.Errorf("kind %s: %w", k.Primitive.Kind, err)
	}
	call := caller[Spec, Fields, State, Status]{k, fields, status}
	kind := host.Kind{
		Group: k.Group, Primitive: k.Primitive.compile(spec), Claim: k.Claim.compile(fields), StatusSchema: status.JSON(),
		PrimitiveField: lowerCamel(k.Primitive.Kind), UnitsField: k.UnitsField, IdentityField: k.IdentityField,
		SinceField: k.SinceField, GivenWord: k.GivenWord, HoldersReport: k.HoldersReport, AlwaysWaits: k.AlwaysWaits,
		CountsFailures: k.CountsFailures, Pauses: k.Pauses,
		HasFacts: k.Describe != nil, ValueWord: k.ValueWord, Decide: call.decide, Describe: call.describe,
	}
	if phase, ok := status.Find("phase"); ok {
		kind.Phases = strings.Join(phase.Enum, " ")
	}
	for _, field := range fields {
		kind.ClaimFields = append(kind.ClaimFields, host.Field{Path: "spec." + field.Name, Type: field.Scalar})
	}
	kind.Primitive.Columns = append(spec.Columns(".spec."), status.Columns(".status.")...)
	kind.Claim.Columns = slices.Concat(
		[]host.Column{textColumn(k.Primitive.Kind, ".spec."+kind.PrimitiveField, "Name of the "+k.Primitive.Kind)},
		fields.Columns(".spec."),
		[]host.Column{
			textColumn("phase", ".status.phase", "Pending, Granted, or how it ended"),
			textColumn("holder", ".spec.holder", "Name of the holder"),
		})
	if k.UnitsField != "" {
		fields = append(slices.Clip(fields), schema.Field{
			Name: k.UnitsField, Doc: "Number of units (default 1)", Scalar: host.Integer, Min: 1, Max: math.MaxInt32})
	}
	for _, verb := range k.Verbs {
		command, err := verb.compile(spec, fields)
		if err != nil {
			return host.Kind{}, fmt.Errorf("kind %s: verb %s: %w", k.Primitive.Kind, verb.Name, err)
		}
		kind.Commands = append(kind.Commands, command)
	}
	return kind, nil
}

// check finds what the host would not. The host checks the rest when it loads the plugin.
func (k Kind[Spec, Fields, State, Status]) check() error {
	if k.Decide == nil {
		return errors.New("the function Decide is missing")
	}
	if k.Group == "" {
		return errors.New("the Group is missing: use a domain that you control")
	}
	return nil
}

func (r Resource) compile(spec schema.Object) host.Resource {
	singular := strings.ToLower(r.Kind)
	return host.Resource{Kind: r.Kind, Plural: cmp.Or(r.Plural, singular+"s"), Singular: singular, Short: r.Short,
		Description: r.Doc, SpecSchema: spec.JSON()}
}

func (v Verb) compile(spec, fields schema.Object) (host.Command, error) {
	command := host.Command{Action: int32(v.Action), Verb: v.Name, Summary: v.Summary}
	from, structName := fields, "Fields"
	if v.Action == Create || v.Action == Set {
		from, structName = spec, "Spec"
	}
	creates := slices.Contains([]Action{Acquire, Run, Hold, Create}, v.Action)
	for _, name := range v.Flags {
		field, ok := from.Find(name)
		if !ok || field.Scalar == 0 {
			return command, fmt.Errorf("%s has no integer, string, boolean or Duration with the JSON name %q", structName, name)
		}
		flag := host.Flag{Field: host.Field{Path: "spec." + name, Type: field.Scalar},
			Name: kebab(name), Help: help(field), Required: creates && field.Required}
		switch field.Scalar {
		case host.Integer:
			flag.Placeholder, flag.Minimum, flag.Maximum = "N", field.Min, field.Max
		case host.Duration:
			flag.Placeholder, flag.Minimum, flag.Maximum = "DURATION", field.Min, field.Max
		case host.String:
			flag.Placeholder = strings.ToUpper(flag.Name)
		}
		command.Flags = append(command.Flags, flag)
	}
	return command, nil
}

func textColumn(name, path, description string) host.Column {
	return host.Column{Name: strings.ToUpper(name), Type: "string", Path: path, Description: description}
}

// help turns "steps is the number of steps." into "The number of steps".
func help(field schema.Field) string {
	text := []rune(strings.TrimPrefix(field.Doc, field.Name+" is "))
	if len(text) > 0 {
		text[0] = unicode.ToUpper(text[0])
	}
	return strings.TrimSuffix(string(text), ".")
}

// lowerCamel turns "RateLimit" into "rateLimit", and "GPUPool" into "gpuPool".
func lowerCamel(kind string) string {
	capitals := strings.IndexFunc(kind, unicode.IsLower)
	if capitals < 0 {
		return strings.ToLower(kind)
	}
	if capitals > 1 {
		capitals--
	}
	return strings.ToLower(kind[:capitals]) + kind[capitals:]
}

// kebab turns "maxAge" into "max-age", and "baseURL" into "base-url".
func kebab(name string) string {
	var flag strings.Builder
	previous := 'A'
	for _, letter := range name {
		if unicode.IsUpper(letter) && !unicode.IsUpper(previous) {
			flag.WriteByte('-')
		}
		flag.WriteRune(unicode.ToLower(letter))
		previous = letter
	}
	return flag.String()
}
