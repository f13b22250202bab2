package konductor

import (
	"strings"
	"time"
)

const firstUnixTime = 1e9 * time.Second // 31 years; a larger number is no delay

// These have no zone names, because time.Parse takes an unknown one for UTC.
var dateLayouts = []string{
	"Mon, 2 Jan 2006 15:04:05 -0700", "Monday, 2-Jan-06 15:04:05 -0700", time.ANSIC, // those of RFC 9110
	"Mon, 2-Jan-2006 15:04:05 -0700", time.RFC3339,
}

// parseRetryAfter returns how long a value of the HTTP header asks to wait from now on, or 0 if that time is over.
func parseRetryAfter(value string, now time.Time) (longest time.Duration, ok bool) {
	date := strings.NewReplacer("GMT", "+0000", "UTC", "+0000").Replace(strings.ToUpper(strings.TrimSpace(value)))
	for _, layout := range dateLayouts {
		if at, err := time.Parse(layout, date); err == nil {
			return max(at.Sub(now), 0), true
		}
	}
	for text := range strings.SplitSeq(value, ", ") { // a proxy may have joined several headers
		text = strings.TrimSpace(text)
		isNumber := strings.Trim(text, "-.0123456789") == ""
		if isNumber {
			text += "s"
		}
		delay, err := time.ParseDuration(text)
		if err != nil {
			return 0, false
		}
		if isNumber && delay >= firstUnixTime {
			delay = time.Unix(0, 0).Add(delay).Sub(now)
		}
		longest = max(longest, delay)
	}
	return longest, true
}
