package testkit

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// formatFault matches what package fmt prints in place of an argument that does not fit its verb. go vet misses those
// whose type has a Format method, such as an advice.Text that went through fmt.Sprintf.
var formatFault = regexp.MustCompile(`%![a-zA-Z]?\(.*`)

// FormatFault returns the rest of a line from the first such mark in a text, or "".
func FormatFault(text string) string {
	fault := formatFault.FindString(text)
	if strings.Contains(fault, "(PANIC=") { // a test may pass an error whose method panics
		return ""
	}

	return fault
}

// Log keeps what any number of goroutines write. Its zero value is ready.
type Log struct {
	// Level is the lowest that Logger writes.
	Level slog.Level

	mu      sync.Mutex
	text    strings.Builder
	changed chan struct{} // nil while no one waits
}

// Logger returns a logger that writes here. It panics at a FormatFault, because a Log has no test that it could fail.
func (l *Log) Logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(checkedLog{l}, &slog.HandlerOptions{Level: l.Level}))
}

type checkedLog struct{ *Log }

func (l checkedLog) Write(p []byte) (int, error) {
	if FormatFault(string(p)) != "" {
		panic("a log line has a wrong verb or argument of package fmt: " + string(p))
	}

	return l.Log.Write(p)
}

func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
	return l.text.Write(p)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Count returns how often the log contains part.
func (l *Log) Count(part string) int { return strings.Count(l.String(), part) }

// Line waits for a line that contains all words, and returns it.
func (l *Log) Line(t testing.TB, words ...string) string {
	t.Helper()
	for limit := time.After(patience); ; {
		text, changed := l.watch()
		for line := range strings.Lines(text) {
			if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) }) {
				return line
			}
		}
		select {
		case <-changed:
		case <-limit:
			t.Fatalf("no line of the log contains all of %q:\n%s", words, text)
		}
	}
}

// watch returns the text, and a channel that the next write closes.
func (l *Log) watch() (string, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.changed == nil {
		l.changed = make(chan struct{})
	}
	return l.text.String(), l.changed
}
