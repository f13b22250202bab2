package konductor

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"konductor.io/sdk/go/internal/clock"
)

// A resource sends the requests about one kind in one namespace, and records their ends in the client's accessHistory.
type resource struct {
	api    dynamic.ResourceInterface
	client *Client
	scope  scope
}

func (c *Client) resource(api dynamic.Interface, s scope) resource {
	return resource{api.Resource(s.resource).Namespace(s.namespace), c, s}
}

func (r resource) record(verb string, err error) error {
	if errors.Is(err, context.Canceled) { // says nothing about the API server
		return err
	}
	r.client.mu.Lock()
	defer r.client.mu.Unlock()
	return r.client.access.record(action{verb, r.scope}, err, clock.Now())
}

func (r resource) create(ctx context.Context, manifest *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	object, err := r.api.Create(ctx, manifest, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict})
	return object, r.record("create", err)
}

func (r resource) get(ctx context.Context, name string) (*unstructured.Unstructured, error) {
	object, err := r.api.Get(ctx, name, metav1.GetOptions{})
	return object, r.record("get", err)
}

func (r resource) list(ctx context.Context, options metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	list, err := r.api.List(ctx, options)
	return list, r.record("list", err)
}

func (r resource) watch(ctx context.Context, name, version string) (watch.Interface, error) {
	defer r.client.lanes.reads.enter(ctx)() // only until the watch is open
	watcher, err := r.api.Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + name, ResourceVersion: version})
	return watcher, r.record("watch", err)
}

func (r resource) patch(ctx context.Context, name string, patch []byte) (*unstructured.Unstructured, error) {
	object, err := r.api.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
	return object, r.record("patch", err)
}

func (r resource) delete(ctx context.Context, name string, options metav1.DeleteOptions) error {
	return r.record("delete", r.api.Delete(ctx, name, options))
}
