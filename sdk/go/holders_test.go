package konductor

import "testing"

func TestWaitReasonNamesTheHolders(t *testing.T) {
	for want, holders := range map[string][]string{
		`its turn has not come (Waiting)`:                                                          nil,
		`in use (Waiting); when the wait began, it was held by "a\n"`:                              {"a\n"},
		`in use (Waiting); when the wait began, 4 units were held by "a", "claim", "c" and others`: {"a", "", "c", "d"},
	} {
		var lines []any
		for _, holder := range holders {
			lines = append(lines, fields{"name": "team/claim", "holder": holder})
		}
		w := waitReason{why: condition{Reason: "Waiting", Message: defaultWaitMessage}}
		w.holders.Store(holdersInStatus(fields{"status": fields{"holders": lines, "inUse": int64(len(lines))}}))
		if got := w.Error(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
