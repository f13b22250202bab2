package konductor

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
)

// stateOf returns an object with the UID "ours" and these members in JSON.
func stateOf(t *testing.T, members string) *state {
	t.Helper()
	var object unstructured.Unstructured
	if err := json.Unmarshal([]byte(`{"metadata": {"uid": "ours"}, `+members+`}`), &object.Object); err != nil {
		t.Fatal(err)
	}
	s, err := decode(&object, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func claimIn(phase, reason string) *state {
	return &state{Metadata: metadata{UID: "ours"}, Status: status{Phase: phase, Conditions: []condition{{Type: "Granted", Reason: reason}}}}
}

// says stands for any error with this text.
type says string

func (s says) Error() string { return string(s) }

func matches(got, want error) bool {
	if text, ok := want.(says); ok {
		return got != nil && strings.Contains(got.Error(), string(text))
	}
	return errors.Is(got, want)
}

func checkVerdicts(t *testing.T, cases map[string][2]verdict) {
	t.Helper()
	for name, c := range cases {
		if got, want := c[0], c[1]; got.isOver != want.isOver || !matches(got.err, want.err) {
			t.Errorf("%s: got over=%v %v, want over=%v %v", name, got.isOver, got.err, want.isOver, want.err)
		}
	}
}

func TestVerdictOnAWaitingClaim(t *testing.T) {
	waits := func(s *state) verdict { return judgeClaim(s, "ours", true) }
	tries := func(s *state) verdict { return judgeClaim(s, "ours", false) }
	deleting := stateOf(t, `"metadata": {"uid": "ours", "deletionTimestamp": "2026-01-01T00:00:00Z"}, "status": {"phase": "Granted"}`)
	checkVerdicts(t, map[string][2]verdict{
		"granted":           {waits(claimIn("Granted", "Granted")), over(nil)},
		"new":               {waits(stateOf(t, `"status": {"conditions": [{"type": "Ready"}]}`)), waiting(errNoOperator)},
		"in line":           {waits(claimIn("Pending", "KeyBusy")), waiting(says("KeyBusy"))},
		"paused":            {waits(claimIn("Pending", "Paused")), waiting(says("Paused"))},
		"a future phase":    {waits(claimIn("Thinking", "Hard")), waiting(says("Hard"))},
		"no primitive yet":  {waits(claimIn("Pending", "SemaphoreNotFound")), waiting(ErrNotFound)},
		"no primitive":      {tries(claimIn("Denied", "LeaseNotFound")), over(ErrNotFound)},
		"not allowed":       {waits(claimIn("Denied", "NotAvailable")), over(ErrNotFound)},
		"nothing free":      {tries(claimIn("Denied", "Unavailable")), over(ErrBusy)},
		"above the limit":   {waits(claimIn("Pending", "ExceedsLimit")), over(ErrRefused)},
		"done already":      {waits(claimIn("Denied", "DoneAlready")), over(errDoneAlready)},
		"displaced":         {waits(claimIn("Denied", "Superseded")), over(ErrRefused)},
		"expired":           {waits(claimIn("Expired", "TTLExpired")), over(errExpired)},
		"expired, no wait":  {tries(claimIn("Expired", "TTLExpired")), over(ErrRefused)},
		"its Pod has ended": {waits(claimIn("Expired", "PodEnded")), over(ErrRefused)},
		"preempted":         {waits(claimIn("Revoking", "Preempted")), over(errRevokedEarly)},
		"revoking, no wait": {tries(claimIn("Revoking", "Preempted")), over(ErrRefused)},
		"replaced":          {waits(claimIn("Revoking", "Superseded")), over(ErrRefused)},
		"deleted":           {waits(nil), over(errDeleted)},
		"deleted: refused":  {waits(nil), over(ErrRefused)},
		"being deleted":     {waits(deleting), over(errDeleted)},
		"another's grant":   {judgeClaim(claimIn("Granted", "Granted"), "other", true), over(errDeleted)},
	})
}

func TestVerdictOnAReportedOutcome(t *testing.T) {
	checkVerdicts(t, map[string][2]verdict{
		"not recorded yet": {judgeReport(claimIn("Granted", "Granted"), "ours"), waiting(errNoOperator)},
		"recorded":         {judgeReport(claimIn("Finished", "Succeeded"), "ours"), over(nil)},
		"too late":         {judgeReport(claimIn("Expired", "TTLExpired"), "ours"), over(ErrLost)},
		"deleted":          {judgeReport(nil, "ours"), over(ErrLost)},
		"another's":        {judgeReport(claimIn("Finished", "Succeeded"), "other"), over(ErrLost)},
	})
}

func TestVerdictOnAGate(t *testing.T) {
	gate := func(status string) verdict {
		return judgeGate(stateOf(t, `"metadata": {"generation": 2}, "status": {`+status+`}`))
	}
	checkVerdicts(t, map[string][2]verdict{
		"new":               {gate(`"observedGeneration": -1`), waiting(errNoOperator)},
		"open":              {gate(`"observedGeneration": 2, "phase": "Open"`), over(nil)},
		"failed":            {gate(`"observedGeneration": 2, "phase": "Failed"`), over(ErrFailed)},
		"open before":       {gate(`"observedGeneration": 1, "phase": "Open"`), waiting(says("last change"))},
		"restored":          {gate(`"observedGeneration": 7, "phase": "Open"`), waiting(says("last change"))},
		"failed before":     {gate(`"observedGeneration": 1, "phase": "Failed"`), waiting(says("last change"))},
		"somebody must act": {gate(`"observedGeneration": 2, "conditions": [{"type": "Ready", "status": "False", "reason": "Typo"}]`), waiting(says("Typo"))},
	})
}

func TestVerdictOnABarrier(t *testing.T) {
	var b Barrier
	once := stateOf(t, `"status": {"phase": "Open", "openedRound": 1}`)
	rounds := func(phase string) *state {
		return stateOf(t, `"spec": {"reusable": true}, "status": {"phase": "`+phase+`", "openedRound": 2}`)
	}
	checkVerdicts(t, map[string][2]verdict{
		"open":                   {b.judge(once), over(nil)},
		"has no rounds":          {b.Round(1).judge(once), over(ErrRefused)},
		"needs a round":          {b.judge(rounds("Open")), over(ErrRefused)},
		"round 0":                {b.Round(0).judge(rounds("Open")), over(ErrRefused)},
		"the last open round":    {b.Round(2).judge(rounds("Waiting")), over(nil)},
		"a later round":          {b.Round(3).judge(rounds("Open")), waiting(says(""))},
		"a round that failed":    {b.Round(3).judge(rounds("Failed")), over(ErrFailed)},
		"a round before failure": {b.Round(1).judge(rounds("Failed")), over(nil)},
	})
}

func TestVerdictOnAnArrivalOfAnotherNamespace(t *testing.T) {
	counted := func(served string) *state {
		return stateOf(t, `"status": {"primitiveUID": "b", "conditions": [{"type": "Served", "status": "`+served+`"}]}`)
	}
	checkVerdicts(t, map[string][2]verdict{
		"new":              {judgeArrival(claimIn("", ""), "ours", false), waiting(says("no operator"))},
		"counted, no wait": {judgeArrival(counted(""), "ours", false), over(nil)},
		"counted":          {judgeArrival(counted(""), "ours", true), waiting(says("not open"))},
		"open":             {judgeArrival(counted("True"), "ours", true), over(nil)},
		"failed":           {judgeArrival(counted("False"), "ours", true), over(ErrFailed)},
		"not allowed":      {judgeArrival(claimIn("Denied", "NotAvailable"), "ours", true), over(ErrNotFound)},
		"denied":           {judgeArrival(claimIn("Denied", "RoundMissing"), "ours", true), over(ErrRefused)},
		"deleted":          {judgeArrival(nil, "ours", true), over(ErrNotFound)},
	})
}
