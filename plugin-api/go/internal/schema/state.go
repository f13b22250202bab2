package schema

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
)

// CheckState refuses a state that is no JSON object, or that would silently lose a field after each decision.
func CheckState(of reflect.Type) error {
	if of.Kind() != reflect.Struct {
		return fmt.Errorf("%s is no struct", of)
	}
	if err := checkStored(of, map[reflect.Type]bool{}); err != nil {
		return fmt.Errorf("%s%w", of.Name(), err)
	}
	return nil
}

// checkStored's errors begin with the path of the field.
func checkStored(of reflect.Type, seen map[reflect.Type]bool) error {
	if seen[of] || encodesItself(of) {
		return nil
	}
	seen[of] = true
	switch of.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return checkStored(of.Elem(), seen)
	case reflect.Struct:
		names := map[string]bool{}
		for i := range of.NumField() {
			field := of.Field(i)
			if field.Tag.Get("json") == "-" {
				continue
			}
			if !field.IsExported() && !field.Anonymous {
				return fmt.Errorf(".%s: export the field, or the next decision has forgotten it", field.Name)
			}
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name = cmp.Or(name, field.Name); names[name] {
				return fmt.Errorf(".%s: another field has the JSON name %q", field.Name, name)
			}
			names[name] = true
			if err := checkStored(field.Type, seen); err != nil {
				return fmt.Errorf(".%s%w", field.Name, err)
			}
		}
	}
	return nil
}
