package konductor

import (
	"strings"
	"testing"
	"time"
)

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
		primitive := fields{"status": fields{"holders": lines, "inUse": int64(len(lines))}}
		w.holders.Store(heldBy(subjectOf(primitive), withOtherHolders(nil, primitive, nil), time.Time{}))
		if got := w.Error(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestHoldersHaveTheirAgeAndTheirNoteAsText(t *testing.T) {
	now := time.Unix(1705314600, 0)
	holders := []ClaimStatus{
		{Holder: "ann", Since: now.Add(-90500 * time.Millisecond), Note: "a \"demo\"\n\x1b[2J\u202e"},
		{Holder: "bob", Since: now.Add(time.Minute), Note: "a\u200cb\\u200d"}, // our clock is behind
	}
	want := `it was held by "ann" (for 1m30s, note "a \"demo\"\n\x1b[2J\u202e"), "bob" (for 0s, note "a` + "\u200c" + `b\\u200d")`
	if got := heldBy("it was", holders, now); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongerNoteIsCutBetweenCharacters(t *testing.T) {
	fits := strings.Repeat("x", longestNote-1)
	if got := noteOf(fields{"metadata": fields{"annotations": fields{noteAnnotation: fits + "é and more"}}}); got != fits {
		t.Errorf("got %q", got)
	}
}

func TestWorkCreatedKeepsTheNote(t *testing.T) {
	var c *Client
	note := strings.Repeat("x", longestNote)
	r := c.Semaphore("q", WithNote(" "+note+"\n")).Key("k").WorkCreated(time.Unix(1705314600, 0)).request(true)
	if r.invalid != nil || len(r.annotations) != 2 || r.annotations[noteAnnotation] != note {
		t.Error(r.invalid, r.annotations)
	}
}
