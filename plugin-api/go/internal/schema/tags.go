package schema

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"konductor.io/plugin/internal/host"
)

var knownTags = []string{"json", "doc", "min", "max", "enum", "default", "column"}

// checkTags finds what reflect.StructTag would silently skip.
func checkTags(tags reflect.StructTag) error {
	for rest := strings.TrimSpace(string(tags)); rest != ""; {
		name, value, _ := strings.Cut(rest, ":")
		quoted, err := strconv.QuotedPrefix(value)
		if err != nil || quoted[0] != '"' {
			return fmt.Errorf(`tag %s: write it as NAME:"VALUE", without a blank after the colon`, name)
		}
		if !slices.Contains(knownTags, name) {
			return fmt.Errorf("tag %s: there are only %s", name, strings.Join(knownTags, ", "))
		}
		rest = strings.TrimLeft(value[len(quoted):], " ")
	}
	return nil
}

// constrain applies the tags min, max, enum and default.
func (f *Field) constrain(tags reflect.StructTag) error {
	for _, bound := range []struct {
		tag   string
		value *int64
	}{{"min", &f.Min}, {"max", &f.Max}} {
		text, ok := tags.Lookup(bound.tag)
		if !ok {
			continue
		}
		value, err := strconv.ParseInt(text, 10, 64)
		switch {
		case f.Scalar == host.Duration:
			var duration time.Duration
			duration, err = time.ParseDuration(text)
			value = duration.Microseconds()
		case f.Scalar == host.Integer || f.schema["type"] == "number":
			f.schema[bound.tag+"imum"] = value
		case f.Scalar == host.String:
			f.schema[bound.tag+"Length"] = value
		case f.schema["type"] == "array":
			f.schema[bound.tag+"Items"] = value
		default:
			err = errors.New("this type has no range")
		}
		if err != nil {
			return fmt.Errorf("tag %s: %w", bound.tag, err)
		}
		*bound.value = value
	}
	if f.Enum = strings.Fields(tags.Get("enum")); len(f.Enum) > 0 {
		if f.Scalar != host.String {
			return errors.New("tag enum: only a string has it")
		}
		f.schema["enum"] = f.Enum
	}
	if text, ok := tags.Lookup("default"); ok {
		if err := f.setDefault(text); err != nil {
			return fmt.Errorf("tag default: %w", err)
		}
	}
	return nil
}

// setDefault refuses a value for which the API server would refuse the CRD.
func (f *Field) setDefault(text string) error {
	number, err := strconv.ParseInt(text, 10, 64)
	switch f.Scalar {
	case host.Integer:
	case host.Duration:
		var duration time.Duration
		duration, err = time.ParseDuration(text)
		number = duration.Microseconds()
	case host.String:
		if len(f.Enum) > 0 && !slices.Contains(f.Enum, text) {
			return fmt.Errorf("%q is not in the tag enum", text)
		}
		number, err = int64(utf8.RuneCountInString(text)), nil
	case host.Boolean:
		number, err = 0, json.Unmarshal([]byte(text), new(bool))
	default:
		err = nil
	}
	if err != nil {
		return err
	}
	if f.Scalar != 0 && (number < f.Min || number > f.Max) {
		return fmt.Errorf("%q is outside of the tags min and max", text)
	}
	if f.schema["type"] == "string" {
		f.schema["default"] = text
	} else if f.schema["default"] = json.RawMessage(text); !json.Valid([]byte(text)) {
		return fmt.Errorf("%q is no JSON value", text)
	}
	return nil
}

func durationRule(minimum, maximum int64, hasMaximum bool) map[string]string {
	low, high := time.Duration(minimum)*time.Microsecond, time.Duration(maximum)*time.Microsecond
	// CEL alone would also take forms that the host does not read, such as "+1s".
	rule := fmt.Sprintf("self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('%s')", low)
	message := fmt.Sprintf("must be a duration such as 1h30m, of at least %s", low)
	if hasMaximum {
		rule += fmt.Sprintf(" && duration(self) <= duration('%s')", high)
		message += fmt.Sprintf(" and at most %s", high)
	}
	return map[string]string{"rule": rule, "message": message}
}
