package sequence

import (
	"testing"

	"konductor.io/plugin"
	"konductor.io/plugin/plugintest"
)

func TestStepsRunInTheirOrder(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	deploy := world.Ask("deploy", fields{Step: 2})
	migrate := world.Ask("migrate", fields{Step: 1})
	world.Settle()
	world.Expect("migrate", plugintest.Granted, "")
	world.Expect("deploy", plugintest.Waiting, "EarlierStep")

	migrate.Outcome = plugin.Succeeded
	world.Settle()
	world.Expect("migrate", plugintest.Finished, "")
	world.Expect("deploy", plugintest.Granted, "")

	deploy.Outcome = plugin.Succeeded
	world.Settle()
	if want := (status{Done: 2, Phase: "Done"}); world.Status != want {
		t.Errorf("the status is %+v, want %+v", world.Status, want)
	}
}

func TestFailedStepCanRunAgain(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	first := world.Ask("first try", fields{Step: 1})
	world.Ask("deploy", fields{Step: 2})
	world.Settle()
	first.Outcome = plugin.Failed
	world.Settle()
	world.Expect("deploy", plugintest.Waiting, "StepFailed")

	second := world.Ask("second try", fields{Step: 1})
	world.Settle()
	world.Expect("deploy", plugintest.Waiting, "EarlierStep")
	second.Outcome = plugin.Succeeded
	world.Settle()
	world.Expect("deploy", plugintest.Granted, "")
}

func TestStepRunsOnceAndIsThenSkipped(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	first := world.Ask("first", fields{Step: 1})
	world.Ask("second", fields{Step: 1})
	world.Settle()
	world.Expect("second", plugintest.Waiting, "Busy")
	first.Outcome = plugin.Succeeded
	world.Settle()
	world.Expect("second", plugintest.Skipped, "")
}

func TestHolderThatVanishesHasNotSucceeded(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	world.Ask("migrate", fields{Step: 1})
	world.Ask("deploy", fields{Step: 2})
	world.Settle()
	world.Release("migrate")
	world.Settle()
	world.Expect("deploy", plugintest.Waiting, "EarlierStep")
}

func TestStepBeyondTheLastIsDenied(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	world.Ask("typo", fields{Step: 3})
	world.Settle()
	world.Expect("typo", plugintest.Denied, "NoSuchStep")
}

func TestResetForgetsSuccessWhoseHolderIsStillThere(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	before := world.Ask("before", fields{Step: 1})
	world.Settle()
	before.Outcome = plugin.Succeeded
	if err := world.Step(); err != nil {
		t.Fatal(err)
	}
	world.Spec.Since = world.Now
	world.Ask("after", fields{Step: 1})
	world.Settle()
	world.Expect("after", plugintest.Granted, "")
}

func TestResetForgetsStepThatStillRuns(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	before := world.Ask("before", fields{Step: 1})
	world.Settle()
	world.Spec.Since = world.Now
	world.Settle()
	before.Outcome = plugin.Succeeded
	world.Ask("after", fields{Step: 1})
	world.Settle()
	world.Expect("after", plugintest.Granted, "")
}

func TestGateWaitsForStep(t *testing.T) {
	world := plugintest.New(t, kind, spec{Steps: 2})
	world.State.Done = 1
	for value, want := range map[string]plugin.Availability{
		"1": plugin.Available, "2": plugin.NotYet, "": plugin.NotYet, "3": plugin.WrongValue, "two": plugin.WrongValue,
	} {
		if facts := world.DescribeStored(value); facts.Availability != want {
			t.Errorf("for %q the facts are %+v, want the availability %d", value, facts, want)
		}
	}
}
