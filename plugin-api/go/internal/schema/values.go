package schema

import (
	"encoding/json"
	"reflect"
	"time"

	"konductor.io/plugin/internal/host"
)

// Duration is plugin.Duration.
type Duration struct{ time.Duration }

// MarshalText writes a string such as "1h30m0s".
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads what time.ParseDuration reads.
func (d *Duration) UnmarshalText(text []byte) (err error) {
	d.Duration, err = time.ParseDuration(string(text))
	return err
}

// Fill sets the struct of a claim's fields. An absent value leaves its field zero.
func (o Object) Fill(into reflect.Value, values []host.Value) {
	for i, value := range values {
		if !value.Present {
			continue
		}
		field := into.Field(o[i].index)
		if field.Kind() == reflect.Pointer {
			field.Set(reflect.New(field.Type().Elem()))
			field = field.Elem()
		}
		switch o[i].Scalar {
		case host.String:
			field.SetString(value.String)
		case host.Integer:
			field.SetInt(value.Integer)
		case host.Boolean:
			field.SetBool(value.Integer != 0)
		case host.Duration:
			field.Field(0).SetInt(value.Integer * int64(time.Microsecond))
		}
	}
}

// Values is the reverse of Fill.
func (o Object) Values(from reflect.Value) []host.Value {
	values := make([]host.Value, len(o))
	for i := range o {
		field := reflect.Indirect(from.Field(o[i].index))
		if values[i].Present = field.IsValid(); !values[i].Present {
			continue
		}
		switch o[i].Scalar {
		case host.String:
			values[i].String = field.String()
		case host.Integer:
			values[i].Integer = field.Int()
		case host.Boolean:
			if field.Bool() {
				values[i].Integer = 1
			}
		case host.Duration:
			values[i].Integer = field.Field(0).Int() / int64(time.Microsecond)
		}
	}
	return values
}

// MergePatch adds a null for each field that the JSON of a status omits. Otherwise its stored value would stay.
func (o Object) MergePatch(status []byte) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(status, &fields); err != nil || fields == nil {
		return status, err
	}
	for _, field := range o {
		value := fields[field.Name] // nil is written as null
		if value != nil && field.nested != nil {
			var err error
			if value, err = field.nested.MergePatch(value); err != nil {
				return nil, err
			}
		}
		fields[field.Name] = value
	}
	return json.Marshal(fields)
}
