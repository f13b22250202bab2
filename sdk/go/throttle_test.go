package konductor

import (
	"io"
	"math"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestConcurrencyHalvesAtEach429AndGrowsAfterThePause(t *testing.T) {
	now := time.Unix(1000, 0)
	var unlimited concurrencyLimit
	once := unlimited.halved(16, 2, now)
	for name, c := range map[string]struct{ got, want int }{
		"without a 429":    {unlimited.at(now), math.MaxInt},
		"during the pause": {once.at(now.Add(2 * time.Second)), 8},
		"after the pause":  {once.at(now.Add(5 * time.Second)), 11},
		"second 429":       {once.halved(15, 2, now).at(now), 4},
		"never zero":       {once.halved(0, 2, now).at(now), 1},
		"pause of an hour": {unlimited.halved(2, 3600, now).at(now.Add(31 * time.Second)), 2},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %d, want %d", name, c.got, c.want)
		}
	}
}

// A tooManyRequests is the body of the answer to each request.
type tooManyRequests string

func (body tooManyRequests) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusTooManyRequests, Body: io.NopCloser(strings.NewReader(string(body)))}, nil
}

func TestConcurrencyFallsOnlyIfTheServerIsOverloaded(t *testing.T) {
	for words, isOverload := range map[string]bool{
		"Too many requests, please try again later.":   true,
		"storage is (re)initializing":                  false,
		`admission webhook "quota" denied the request`: false,
		"The apiserver is shutting down":               false,
		`{"kind":"Status","message":"limit reached"}`:  false,
	} {
		transport := throttledTransport{next: tooManyRequests(words), throttle: newThrottle()}
		response, err := transport.RoundTrip(&http.Request{})
		if err != nil {
			t.Fatal(err)
		}
		if body, _ := takeBody(response); string(body) != words {
			t.Errorf("%s: the caller reads %q", words, body)
		}
		if fell := transport.throttle.limit.lowest != 0; fell != isOverload {
			t.Errorf("%s: the limit fell: %t", words, fell)
		}
	}
}
