package abi

import (
	"runtime/debug"
	"runtime/metrics"
)

// The host replaces a process that has grown by 32 MiB after a call, and reports a leak.
const maxGarbage = 16 << 20

// Hosts make one call at a time.
var (
	samples   = []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	afterFree uint64
)

// freeGarbage returns unused memory to the system, which Go's runtime would do only later. A real leak stays visible.
func freeGarbage() {
	if usedMemory() > afterFree+maxGarbage {
		debug.FreeOSMemory()
		afterFree = usedMemory()
	}
}

func usedMemory() uint64 {
	metrics.Read(samples)
	return samples[0].Value.Uint64() - samples[1].Value.Uint64()
}
