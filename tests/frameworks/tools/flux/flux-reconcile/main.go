// flux-reconcile TIMEOUT reconciles the manifests on stdin once, as kustomize-controller does for a Kustomization with
// `force: true`, `wait: true` and this timeout. Flux's own libraries apply the objects and judge their health.
// The exit code is 0 if the Kustomization would be ready.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/cli-utils/pkg/kstatus/polling/engine"
	"github.com/fluxcd/cli-utils/pkg/object"
	"github.com/fluxcd/pkg/runtime/statusreaders"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
)

const group = "kustomize.toolkit.fluxcd.io"

func newManager() (*ssa.ResourceManager, error) {
	cluster, err := config.GetConfig()
	if err != nil {
		return nil, err
	}
	api, err := client.New(cluster, client.Options{})
	if err != nil {
		return nil, err
	}
	// Without this reader a Job is healthy when it has started, and not only when it is complete.
	readers := []engine.StatusReader{statusreaders.NewCustomJobStatusReader(api.RESTMapper())}
	poller := polling.NewStatusPoller(api, api.RESTMapper(), polling.Options{CustomStatusReaders: readers})
	return ssa.NewResourceManager(api, poller, ssa.Owner{Field: "kustomize-controller", Group: group}), nil
}

func reconcile(limit string) error {
	timeout, err := time.ParseDuration(limit)
	if err != nil {
		return err
	}
	objects, err := utils.ReadObjects(os.Stdin)
	if err != nil {
		return err
	}
	manager, err := newManager()
	if err != nil {
		return err
	}
	manager.SetOwnerLabels(objects, "migration", "flux-system")
	if err := normalize.UnstructuredList(objects); err != nil {
		return err
	}
	options := ssa.DefaultApplyOptions()
	options.Force = true
	options.IfNotPresentSelector = map[string]string{group + "/ssa": "IfNotPresent"}
	changes, err := manager.ApplyAllStaged(context.Background(), objects, options)
	if err != nil {
		return err
	}
	var applied object.ObjMetadataSet
	for _, change := range changes.Entries {
		if change.Action != ssa.SkippedAction {
			applied = append(applied, change.ObjMetadata)
		}
	}
	if len(applied) == 0 {
		return nil
	}
	return manager.WaitForSet(applied, ssa.WaitOptions{Interval: 200 * time.Millisecond, Timeout: timeout, FailFast: true})
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: flux-reconcile TIMEOUT <MANIFESTS")
		os.Exit(2)
	}
	if err := reconcile(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
