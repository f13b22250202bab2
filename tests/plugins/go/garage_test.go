package garage

import (
	"reflect"
	"regexp"
	"testing"
	"time"

	"konductor.io/plugin"
	"konductor.io/plugin/plugintest"
)

func TestHolderIsRevokedAtItsDeadline(t *testing.T) {
	world := plugintest.New(t, garage, spec{Bays: []string{"a", "b"}})
	world.Ask("long", fields{MaxStay: &plugin.Duration{Duration: time.Hour}})
	world.Ask("short", fields{MaxStay: &plugin.Duration{Duration: time.Minute}})
	world.Settle()
	if want := world.Now.Add(time.Minute); !world.LookAgainAt.Equal(want) || !world.Describe().ChangesAt.Equal(want) {
		t.Fatalf("looks again at %s, and the facts are %+v; want %s", world.LookAgainAt, world.Describe(), want)
	}
	world.Now = world.LookAgainAt
	world.Settle()
	world.Expect("short", plugintest.Revoked, "Overstayed")
	world.Expect("long", plugintest.Granted, "")
}

func TestGrantsStopAtMaxGrantsAndFollowPriority(t *testing.T) {
	world := plugintest.New(t, garage, spec{Bays: []string{"a", "b"}})
	world.MaxGrants = 1
	world.Ask("first", fields{}).NoWait = true
	world.Ask("urgent", fields{}).Priority = 1
	world.Ask("late", fields{}).NoWait = true
	world.Ask("patient", fields{})
	if err := world.Step(); err != nil {
		t.Fatal(err)
	}
	world.Expect("first", plugintest.Waiting, "Full")
	world.Settle()
	world.Expect("late", plugintest.Denied, "Full")
	if urgent, first := world.Claim("urgent").Given, world.Claim("first").Given; urgent != "a" || first != "b" {
		t.Errorf("the bays are %q and %q", urgent, first)
	}
	if behind := world.Describe().Behind; !reflect.DeepEqual(behind, map[string][]string{"patient": {"urgent", "first"}}) {
		t.Errorf("behind: %v", behind)
	}
}

func TestPanicIsAnErrorAndDropsTheDecision(t *testing.T) {
	world := plugintest.New(t, trapDoor, trap{Open: true})
	world.Ask("mouse", struct{}{})
	err := world.Step()
	if err == nil || !regexp.MustCompile(`^Decide has panicked at garage.go:\d+: .*nil pointer`).MatchString(err.Error()) {
		t.Fatalf("the error is %v", err)
	}
	world.Expect("mouse", plugintest.Waiting, "")
}
