package testkit

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// Log keeps what any number of goroutines write. Its zero value is ready.
type Log struct {
	// Level is the lowest that Logger writes.
	Level slog.Level

	mu      sync.Mutex
	text    strings.Builder
	changed chan struct{} // nil while no one waits
}

// Logger returns a logger that writes here.
func (l *Log) Logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: l.Level}))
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
