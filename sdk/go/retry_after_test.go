package konductor

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestRetryAfterIsReadAsKondctlReadsIt(t *testing.T) {
	cases, err := os.ReadFile("../conformance/retry-after.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(cases)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		want, value, _ := strings.Cut(strings.TrimSpace(line), "|")
		for _, text := range []string{value, " " + value + "\r\n"} {
			got := "error"
			if delay, ok := parseRetryAfter(text, time.Unix(1704450600, 0)); ok {
				got = fmt.Sprint(delay.Milliseconds())
			}
			if got != want {
				t.Errorf("%q: got %s, want %s", text, got, want)
			}
		}
	}
}
