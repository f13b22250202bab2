package mark

import "testing"

func TestOnlyAFreeNameOfThisNetworkHasEnded(t *testing.T) {
	own, ok := Own()
	if !ok {
		t.Fatal("this process has no mark")
	}
	free := own.Socket + "-free"
	for m, want := range map[Mark]bool{own: false, {own.Network, free}: true, {"boot-2", free}: false, {own.Network, ""}: false, {"", free}: false} {
		for range 2 { // the first look must leave the name free
			if got := m.HasEnded(); got != want {
				t.Errorf("%v: got %v, want %v", m, got, want)
			}
		}
	}
}
