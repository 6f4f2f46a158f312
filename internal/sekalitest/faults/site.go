package faults

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// lateBy is how long a request of another goroutine waits for the handler to return.
const lateBy = 20 * time.Millisecond

// unknownLine stands for the line of a handler whose stack has none to show.
const unknownLine = "the handler"

// site is the line of the user's code that sent something.
type site struct {
	file      string // with the line; empty for a request of the inbox
	from      string // the line that called this func, if that is the user's, too
	goroutine bool   // it was on a goroutine that the handler started
}

func (s site) String() string {
	if s.file == "" {
		return "the inbox"
	}
	return short(s.file)
}

// withCaller also names the line of the caller.
func (s site) withCaller() string {
	if s.from == "" {
		return s.String()
	}
	return s.String() + " (called at " + s.from + ")"
}

// short is the name of a file as a reader of test output knows it.
func short(file string) string {
	if dir, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(dir, file); err == nil && !strings.HasPrefix(rel, "..") {
			return rel
		}
	}
	return filepath.Join(filepath.Base(filepath.Dir(file)), filepath.Base(file))
}

const (
	module = "github.com/sekali-mq/sekali/"
	kit    = module + "internal/sekalitest/faults."
)

// trace finds the site in the frames of one stack.
type trace struct {
	user       site   // the innermost lines of the user's code
	dependency string // the outermost line of a dependency
	bySekali   bool   // Sekali called that line
}

// add adds a frame of the stack, from the inside to the outside.
func (t *trace) add(function, at string) {
	switch sourceOf(function, at) {
	case fromUser:
		if t.user.file == "" {
			t.user.file = at
		} else if t.user.from == "" && at != t.user.file {
			t.user.from = short(at)
		}
	case fromDependency:
		t.dependency, t.bySekali = at, false
	case fromSekali:
		t.bySekali = true
	case fromGo:
	}
}

// inHandler is the site of a stack that has reached the kit's call of the handler. Whatever the paths of its files,
// it is not the inbox.
func (t *trace) inHandler() site {
	return site{file: cmp.Or(t.user.file, t.dependency, unknownLine), from: t.user.from}
}

// onGoroutine is the site of a whole stack that does not begin in the kit. It is the inbox if Sekali or the standard
// library began it, and no code of the user is on it.
func (t *trace) onGoroutine() site {
	switch {
	case t.user.file != "":
		return site{file: t.user.file, from: t.user.from, goroutine: true}
	case t.dependency != "" && !t.bySekali:
		return site{file: t.dependency, goroutine: true}
	}
	return site{}
}
