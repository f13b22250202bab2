package konductor

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"konductor.io/sdk/go/internal/mark"
)

func TestOrphansAreTheOpenClaimsOfEndedProcessesOfThisContainer(t *testing.T) {
	dead := &origin{mark.Mark{Network: "boot-1", Socket: "7-dead"}, "u-pod", "main"}
	claim := func(value string, path ...string) unstructured.Unstructured {
		c := unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"pod": map[string]any{"uid": dead.podUID}}}}
		c.SetName(value)
		dead.writeTo(&c)
		if err := unstructured.SetNestedField(c.Object, value, path...); err != nil {
			t.Fatal(err)
		}
		return c
	}
	claims := []unstructured.Unstructured{
		claim("Granted", "status", "phase"),
		claim("Revoking", "status", "phase"),
		claim("Pending", "status", "phase"),
		claim("Expired", "status", "phase"),
		claim("Pod", "status", "lifetime"),
		claim("Succeeded", "spec", "outcome"),
		claim("u-other", "spec", "pod", "uid"),
		claim("sidecar", "metadata", "annotations", containerAnnotation),
		claim("8-live", "metadata", "labels", socketLabel),
		claim("boot-2", "metadata", "labels", networkLabel),
	}
	var names []string
	for _, orphan := range dead.orphansIn(claims, func(m mark.Mark) bool { return m == dead.Mark }) {
		names = append(names, orphan.GetName())
	}
	if got, want := strings.Join(names, " "), "Pending Granted Revoking"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestContainerIsKnownOnlyIfTheMountsNameOne(t *testing.T) {
	line := func(pod, container string) string {
		return "9 8 8:1 /var/lib/kubelet/pods/" + pod + "/containers/" + container + "/5f0c /dev/termination-log rw - ext4 /dev/sda1 rw\n"
	}
	for mounts, want := range map[string]string{"": "", line("v", "a") + line("u", "b"): "b", line("u", "a") + line("u", "b"): ""} {
		if got := containerIn(mounts, "u"); got != want {
			t.Errorf("%q: got %q, want %q", mounts, got, want)
		}
	}
}
