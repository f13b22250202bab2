// Package schema derives the schemas of a CRD from structs and their tags, which package plugin describes.
package schema

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"konductor.io/plugin/internal/host"
)

// Place is the part of an object that a struct describes.
type Place int

// Each place allows other types.
const (
	Spec Place = iota
	Claim
	Status
)

// Object is the fields of a struct.
type Object []Field

// Field is one property of a schema.
type Field struct {
	Name, Doc string
	Required  bool
	Scalar    host.Type // 0: no flag or claim can have this type
	Min, Max  int64     // of an integer, of a Duration in microseconds, or of a string's length
	Enum      []string

	index  int // in its struct
	column string
	nested Object // of a struct
	schema map[string]any
}

// Of reads a struct type. Its errors name the Go field.
func Of(of reflect.Type, place Place) (Object, error) {
	return reader{place: place}.object(of)
}

type reader struct {
	place  Place
	within []reflect.Type // the structs around the present one
}

func (r reader) object(of reflect.Type) (Object, error) {
	if of.Kind() != reflect.Struct {
		return nil, fmt.Errorf("%s is no struct", of)
	}
	if slices.Contains(r.within, of) {
		return nil, fmt.Errorf("%s contains itself, which a CRD cannot describe", of)
	}
	r.within = append(r.within, of)
	var object Object
	for i := range of.NumField() {
		from := of.Field(i)
		if from.Tag.Get("json") == "-" {
			continue
		}
		field, err := r.field(from)
		if _, isTaken := object.Find(field.Name); err == nil && isTaken {
			err = fmt.Errorf("another field has the JSON name %q", field.Name)
		}
		if err != nil {
			return nil, fmt.Errorf("%s.%s: %w", of.Name(), from.Name, err)
		}
		field.index = i
		object = append(object, field)
	}
	return object, nil
}

func (r reader) field(from reflect.StructField) (Field, error) {
	name, options, _ := strings.Cut(from.Tag.Get("json"), ",")
	field := Field{Name: name, Doc: from.Tag.Get("doc"), column: from.Tag.Get("column")}
	if err := checkTags(from.Tag); err != nil {
		return field, err
	}
	if !from.IsExported() || name == "" || field.Doc == "" {
		return field, errors.New(`export the field, and give it the tags json:"NAME" and doc:"DESCRIPTION"`)
	}
	if slices.Contains(strings.Split(options, ","), "string") {
		return field, errors.New(`remove the option "string" from its tag json`)
	}
	if err := r.describe(from.Type, &field); err != nil {
		return field, err
	}
	if r.place == Claim && field.Scalar == 0 {
		return field, fmt.Errorf("a claim's field is an integer, string, boolean or plugin.Duration, not %s", from.Type)
	}
	if field.column != "" && slices.Contains([]any{"array", "object"}, field.schema["type"]) {
		return field, fmt.Errorf("a column cannot show %s", from.Type)
	}
	if err := field.constrain(from.Tag); err != nil {
		return field, err
	}
	if field.Scalar == host.Duration && r.place != Status {
		field.schema["x-kubernetes-validations"] = []any{durationRule(field.Min, field.Max, from.Tag.Get("max") != "")}
	}
	// The host writes a status before the first decision, so no field is required there.
	field.Required = r.place != Status && !strings.Contains(options, "omit") && field.schema["default"] == nil
	return field, nil
}

// describe sets what follows from the type alone.
func (r reader) describe(of reflect.Type, field *Field) (err error) {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	schema := map[string]any{"description": field.Doc}
	field.schema = schema
	element := Field{Doc: field.Doc}
	switch kind := of.Kind(); {
	case of == reflect.TypeFor[time.Duration]():
		return errors.New("use plugin.Duration, because a time.Duration is a number of nanoseconds in JSON")
	case of == reflect.TypeFor[Duration]():
		schema["type"], schema["maxLength"] = "string", 32
		field.Scalar, field.Max = host.Duration, time.Duration(math.MaxInt64).Microseconds()
	case of == reflect.TypeFor[time.Time]():
		schema["type"], schema["format"], schema["maxLength"] = "string", "date-time", 40
	case encodesItself(of):
		return fmt.Errorf("%s has its own encoding, whose schema is unknown", of)
	case kind == reflect.String:
		schema["type"], field.Scalar, field.Max = "string", host.String, math.MaxInt64
	case kind == reflect.Bool:
		schema["type"], field.Scalar = "boolean", host.Boolean
	case kind == reflect.Int32:
		schema["type"], schema["format"] = "integer", "int32"
		field.Scalar, field.Min, field.Max = host.Integer, math.MinInt32, math.MaxInt32
	case kind == reflect.Int || kind == reflect.Int64:
		schema["type"], schema["format"] = "integer", "int64"
		field.Scalar, field.Min, field.Max = host.Integer, math.MinInt64, math.MaxInt64
	case kind == reflect.Float64:
		schema["type"] = "number"
	case kind == reflect.Slice:
		err = r.describe(of.Elem(), &element)
		schema["type"], schema["items"] = "array", element.schema
	case kind == reflect.Map && r.place == Status:
		return errors.New("use a slice: a status is merged into the stored one, so a map would keep its old keys")
	case kind == reflect.Map && of.Key().Kind() == reflect.String:
		err = r.describe(of.Elem(), &element)
		schema["type"], schema["additionalProperties"] = "object", element.schema
	case kind == reflect.Struct:
		field.nested, err = r.object(of)
		schema["type"] = "object"
		field.nested.addTo(schema)
	default:
		return fmt.Errorf("a CRD has no type for %s", of)
	}
	return err
}

func encodesItself(of reflect.Type) bool {
	pointer := reflect.PointerTo(of)
	return pointer.Implements(reflect.TypeFor[json.Marshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func (o Object) addTo(schema map[string]any) {
	properties := map[string]any{}
	var required []string
	for _, field := range o {
		properties[field.Name] = field.schema
		if field.Required {
			required = append(required, field.Name)
		}
	}
	schema["properties"] = properties
	if required != nil {
		schema["required"] = required
	}
}

// JSON returns the schema in the form that the host takes.
func (o Object) JSON() string {
	schema := map[string]any{}
	o.addTo(schema)
	text, _ := json.Marshal(schema) // it has only strings, integers and validated JSON
	return string(text)
}

// Find looks a field up by its JSON name.
func (o Object) Find(name string) (Field, bool) {
	if i := slices.IndexFunc(o, func(field Field) bool { return field.Name == name }); i >= 0 {
		return o[i], true
	}
	return Field{}, false
}

// Columns returns those of the tags "column". The prefix is the object's path, such as ".spec.".
func (o Object) Columns(prefix string) []host.Column {
	var columns []host.Column
	for _, field := range o {
		if field.column != "" {
			column := host.Column{Name: field.column, Type: field.schema["type"].(string), Path: prefix + field.Name, Description: field.Doc}
			if field.schema["format"] == "date-time" {
				column.Type = "date"
			}
			columns = append(columns, column)
		}
		columns = append(columns, field.nested.Columns(prefix+field.Name+".")...)
	}
	return columns
}
