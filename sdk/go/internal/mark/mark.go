// Package mark lets a process prove that another one has ended.
// Each keeps an abstract Unix socket bound, whose name the kernel frees with the process.
package mark

// A Mark names the socket of a process.
type Mark struct {
	Network string // "BOOT_ID-INODE" of the network namespace. In any other one the name is always free
	Socket  string // the name is @konductor/process/SOCKET
}
