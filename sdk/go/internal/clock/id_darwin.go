package clock

import "golang.org/x/sys/unix"

const id = unix.CLOCK_MONOTONIC_RAW // unlike Linux' clock of this name, it counts during sleep
