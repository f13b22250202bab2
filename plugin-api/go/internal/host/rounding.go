package host

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// RoundingAdvice ends each message about an integer that the API server has rounded. The field must be a new one,
// because a plugin that expects a string cannot read the number that existing objects have in the old field.
const RoundingAdvice = "Change the plugin so that it stores the value in a new field, as a string or a uint64"

// Stored returns a state as the API server returns it after a write. The server reads an integer that does not fit into
// an int64 as a float64. If that changes an integer, the warning names the first such field; otherwise it is empty.
func Stored(state []byte) (stored []byte, warning string, err error) {
	decoder := json.NewDecoder(bytes.NewReader(state))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, "", err
	}
	var changed []string
	if value = round(value, "status.state", &changed); len(changed) == 0 {
		return state, "", nil
	}
	stored, err = json.Marshal(value)
	return stored, fmt.Sprintf("%s is an integer that does not fit into an int64, so the API server rounds it. "+
		"The next decision reads another value, which can stall the primitive. %s", changed[0], RoundingAdvice), err
}

// round appends the path of each integer that it changes.
func round(value any, path string, changed *[]string) any {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			value[name] = round(value[name], path+"."+name, changed)
		}
	case []any:
		for i := range value {
			value[i] = round(value[i], fmt.Sprintf("%s[%d]", path, i), changed)
		}
	case json.Number:
		if _, err := value.Int64(); err == nil || strings.ContainsAny(value.String(), ".eE") {
			return value
		}
		nearest, err := value.Float64()
		if err != nil {
			return value // it is too large for a float64, so the write fails
		}
		if text, _ := json.Marshal(nearest); string(text) != value.String() {
			*changed = append(*changed, path)
			return json.Number(text)
		}
	}
	return value
}
