//go:build !linux

package mark

// Own returns false, because only Linux has abstract sockets.
func Own() (Mark, bool) { return Mark{}, false }

// HasEnded returns false, because nothing can be proven.
func (Mark) HasEnded() bool { return false }
