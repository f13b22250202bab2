package mark

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Own returns the mark of this process, or false if it can have none. Its socket is never closed.
var Own = sync.OnceValues(func() (Mark, bool) {
	m := Mark{network(), fmt.Sprintf("%d-%016x", os.Getpid(), rand.Uint64())}
	_, ok := m.bind()
	return m, ok
})

// HasEnded reports whether the process with this mark has certainly ended.
func (m Mark) HasEnded() bool {
	file, ok := m.bind()
	if ok {
		unix.Close(file)
	}
	return ok
}

func (m Mark) bind() (file int, ok bool) {
	runtime.LockOSThread() // each thread can be in a network namespace of its own
	defer runtime.UnlockOSThread()
	if m.Socket == "" || m.Network == "" || m.Network != network() {
		return 0, false
	}
	file, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, false
	}
	if unix.Bind(file, &unix.SockaddrUnix{Name: "@konductor/process/" + m.Socket}) != nil {
		unix.Close(file)
		return 0, false
	}
	return file, true
}

// network returns Mark.Network for this thread, or "" if that is unknown.
func network() string {
	var namespace unix.Stat_t
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || unix.Stat("/proc/thread-self/ns/net", &namespace) != nil {
		return ""
	}
	name := fmt.Sprintf("%s-%d", strings.TrimSpace(string(boot)), namespace.Ino)
	if len(validation.IsDNS1123Label(name)) > 0 {
		return ""
	}
	return name
}
