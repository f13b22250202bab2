package konductor

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

const (
	verbatim   = "verbatim:"
	longestKey = 253 // bytes
	blanks     = " \t\r\n"
)

// unexpanded matches what a shell, Kubernetes, Tekton, Argo or a template of Go should have replaced. kondctl has the
// same rule.
var unexpanded = regexp.MustCompile(`\$[A-Z_][A-Z0-9_]+\b|\$\([A-Z0-9_]+\)|\$\{[^{}]+\}` +
	`|\$\([^()]*[. \[][^()]*\)|\{\{[^{}]+\}\}|<no value>`)

// unescape returns the text that is stored for a key or a name, and whether it was escaped.
func unescape(text string) (string, bool) {
	if rest, isEscaped := strings.CutPrefix(strings.TrimLeft(text, blanks), verbatim); isEscaped {
		return strings.Trim(rest, blanks), true
	}
	return text, false
}

// identityText is like unescape, but refuses a variable that was not expanded: all workloads would share that text.
func identityText(what, text string) (string, error) {
	if err := checkUTF8(what, text); err != nil {
		return "", err
	}
	text, isEscaped := unescape(text)
	if found := unexpanded.FindString(text); found != "" && !isEscaped {
		return "", because(ErrRefused, "the %s %q contains %q, which nothing has expanded. If this text is meant, write %s before it",
			what, text, found, verbatim)
	}
	return text, nil
}

// keyText returns the text that is stored for the argument of a method Key.
func keyText(key string) (string, error) {
	key, err := identityText("key", strings.Trim(key, blanks))
	if err == nil && (key == "" || len(key) > longestKey) {
		err = because(ErrRefused, "the text of Key has %d bytes, and must have 1 to %d", len(key), longestKey)
	}
	return key, err
}

// checkUTF8 refuses a text whose bytes JSON would replace: different texts would become the same.
func checkUTF8(what, text string) error {
	if !utf8.ValidString(text) {
		return because(ErrRefused, "the %s %q is not UTF-8: encode such bytes, for example in hex", what, text)
	}
	return nil
}
