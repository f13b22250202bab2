package plugin_test

import (
	"fmt"
	"math"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"konductor.io/plugin"
	"konductor.io/plugin/internal/host"
	"konductor.io/plugin/plugintest"
)

type none = struct{}

// A plainNumber has its own encoding, so it stays a number however large it is.
type plainNumber uint64

func (n plainNumber) MarshalJSON() ([]byte, error) { return fmt.Append(nil, uint64(n)), nil }

type hashed struct {
	Hash plainNumber `json:"hash"`
}

func kindThatStores(next func(stored uint64) uint64) plugin.Kind[none, none, hashed, none] {
	return plugin.Kind[none, none, hashed, none]{Group: "example.com", Primitive: plugin.Resource{Kind: "Cache"},
		Decide: func(p *plugin.Primitive[none, none, hashed, none], _ *plugin.Decision) error {
			p.State.Hash = plainNumber(next(uint64(p.State.Hash)))
			return nil
		}}
}

func TestLargeUint64SurvivesTheAPIServer(t *testing.T) {
	type id uint64
	type state struct {
		Small, Large uint64
		Named        *id
		Tagged       uint64 `json:",string"`
		ByKey        map[uint64][]uint
		Digits       string
	}
	want := state{7, math.MaxUint64, new(id(math.MaxInt64 + 2)), math.MaxUint64,
		map[uint64][]uint{1: {2}, math.MaxUint64: {math.MaxUint64}}, "18446744073709551615"}
	world := plugintest.New(t, plugin.Kind[none, none, state, none]{Group: "example.com", Primitive: plugin.Resource{Kind: "Cache"},
		Decide: func(p *plugin.Primitive[none, none, state, none], _ *plugin.Decision) error {
			if p.State.Small != 0 && !reflect.DeepEqual(p.State, want) {
				t.Errorf("Decide reads %+v", p.State)
			}
			p.State = want
			return nil
		}}, none{})
	world.Settle()
	if !reflect.DeepEqual(world.State, want) || len(world.Events) > 0 {
		t.Errorf("the state is %+v, and the Events are %v", world.State, world.Events)
	}
}

// The stored integers are those that Kubernetes 1.34 returned.
func TestStateIsRoundedAsByTheAPIServer(t *testing.T) {
	for written, want := range map[string]string{
		"9223372036854775807":       "9223372036854775807",
		"9223372036854775808":       "9223372036854776000",
		"-9223372036854775809":      "-9223372036854776000",
		"10000000000000000000":      "10000000000000000000",
		"18446744073709551615":      "18446744073709552000",
		"1234567890123456789012345": "1.2345678901234568e+24",
		`"18446744073709551615"`:    `"18446744073709551615"`,
		"0.10":                      "0.10",
	} {
		const state = `{"a":[1,{"b":%s}]}`
		stored, warning, err := host.Stored(fmt.Appendf(nil, state, written))
		if err != nil || string(stored) != fmt.Sprintf(state, want) || strings.HasPrefix(warning, "status.state.a[1].b is") != (written != want) {
			t.Errorf("%s is stored as %s, with the warning %q and the error %v", written, stored, warning, err)
		}
	}
}

func TestKindThatWorksWithARoundedIntegerOnlyWarns(t *testing.T) {
	for hash, wantsWarning := range map[uint64]bool{math.MaxInt64: false, math.MaxInt64 + 2: true} {
		world := plugintest.New(t, kindThatStores(func(stored uint64) uint64 { return max(stored, hash) }), none{})
		world.Settle()
		if slices.Contains(world.Events, "StateRounded") != wantsWarning || (uint64(world.State.Hash) != hash) != wantsWarning {
			t.Errorf("for %d the state is %v, and the Events are %v", hash, world.State, world.Events)
		}
	}
}

func TestUnreadableStateNamesRoundingOnlyIfItIsTheCause(t *testing.T) {
	kind, err := kindThatStores(func(stored uint64) uint64 { return stored }).Compile()
	if err != nil {
		t.Fatal(err)
	}
	for hash, isRounded := range map[string]bool{"1.8446744073709552e+19": true, "1.5": false, "-1": false, `"one"`: false} {
		_, err := kind.Decide(&host.Input{State: []byte(`{"hash":` + hash + `}`)})
		if err == nil || strings.Contains(err.Error(), "The API server rounds") != isRounded {
			t.Errorf("for %s the error is %v", hash, err)
		}
	}
}

// recordedTest keeps what a World reports, so that the real test does not fail.
type recordedTest struct {
	testing.TB
	output string
}

func (r *recordedTest) Log(values ...any) { r.output += fmt.Sprintln(values...) }

func (r *recordedTest) Fatal(values ...any) {
	r.output += "fatal: " + fmt.Sprintln(values...)
	runtime.Goexit()
}

func TestWorldFailsAndNamesTheCauseIfRoundingStallsAKind(t *testing.T) {
	for hash, want := range map[uint64]string{math.MaxInt64 + 2: "fatal: Decide never comes to rest", math.MaxUint64: "fatal: json: cannot unmarshal"} {
		recorded, done := &recordedTest{TB: t}, make(chan none)
		go func() {
			defer close(done)
			plugintest.New(recorded, kindThatStores(func(uint64) uint64 { return hash }), none{}).Settle()
		}()
		<-done
		if !strings.Contains(recorded.output, want) || strings.Count(recorded.output, "the API server rounds it") != 1 {
			t.Errorf("for %d the World reports: %s", hash, recorded.output)
		}
	}
}
