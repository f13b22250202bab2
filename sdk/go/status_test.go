package konductor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/json"
)

func fieldsOf(t *testing.T, format string, args ...any) (object fields) {
	t.Helper()
	if err := json.Unmarshal(fmt.Appendf(nil, format, args...), &object); err != nil {
		t.Fatal(err)
	}
	return object
}

func TestOrderOfWaitingClaims(t *testing.T) {
	claim := func(name, created, spec, status string) fields {
		return fieldsOf(t, `{"metadata": {"namespace": "a", "name": %q, "creationTimestamp": "2026-01-01T00:%sZ"}, "spec": {%s}, "status": {%s}}`,
			name, created, spec, status)
	}
	because := func(reason string) string { return `"conditions": [{"type": "Granted", "reason": "` + reason + `"}]` }
	claims := []fields{
		claim("high", "09:00", `"priority": 5`, ``),
		claim("zero", "08:00", `"priority": 0`, ``),
		claim("unstamped", "01:00", ``, `"phase": "Pending"`),
		claim("stamped", "01:00", `"requestedAt": "2026-01-01T00:01:00.900000Z"`, ``),
		claim("early-clock", "01:00", `"requestedAt": "2025-01-01T00:00:00.000000Z"`, ``),
		claim("old", "00:00", `"requestedAt": "2027-01-01T00:00:00.000000Z"`, ``),
		claim("reserved", "09:30", `"priority": -9`, because("UnitsReserved")),
		claim("ended", "00:00", ``, `"phase": "Expired"`),
		claim("not-allowed", "00:00", ``, because("NotAvailable")),
		claim("of-another", "00:00", `"namespace": "b", "key": 7`, ``),
	}
	for spec, want := range map[string]string{
		``:                      "reserved high old early-clock stamped unstamped zero",
		`"priority": -1`:        "reserved high zero old early-clock stamped unstamped",
		`"maxPriority": 0`:      "reserved old early-clock stamped unstamped zero high",
		`"priorityAging": "1m"`: "reserved old early-clock stamped unstamped high zero",
	} {
		status := statusOf(target{kind: semaphoreKind, namespace: "a"}, fieldsOf(t, `{"spec": {%s}}`, spec), claims, nil, time.Date(2026, 1, 1, 0, 10, 0, 0, time.UTC))
		var names []string
		for _, c := range status.Waiting {
			names = append(names, c.Claim.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}
