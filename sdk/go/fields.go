package konductor

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// fields is an object of any kind. Unlike a state, it can be read although a third party uses a name for another type.
type fields = map[string]any

// at returns the value at a path such as "spec.key", or the zero value if it is absent or has another type.
func at[T any](object fields, path string) T {
	found, _, _ := unstructured.NestedFieldNoCopy(object, strings.Split(path, ".")...)
	value, _ := found.(T)
	return value
}

func timeAt(object fields, path string) time.Time {
	t, _ := time.Parse(time.RFC3339, at[string](object, path))
	return t
}

func objectsAt(object fields, path string) (objects []fields) {
	for _, element := range at[[]any](object, path) {
		if element, isObject := element.(fields); isObject {
			objects = append(objects, element)
		}
	}
	return objects
}
