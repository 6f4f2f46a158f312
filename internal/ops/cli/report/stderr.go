package report

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/term"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// Stderr prints what is not the result: sentences, log lines and progress. It is safe for
// concurrent use.
type Stderr struct {
	// Hide removes secrets from a text.
	Hide func(string) string
	// Scope returns what is added to commands. Nil adds nothing.
	Scope func() advice.Scope

	mu sync.Mutex
	w  io.Writer
}

// NewStderr returns a Stderr on w.
func NewStderr(w io.Writer, hide func(string) string) *Stderr { return &Stderr{w: w, Hide: hide} }

// Write implements io.Writer.
func (s *Stderr) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.w.Write(p)
}

// Linef prints a line without control characters and secrets.
func (s *Stderr) Linef(format string, args ...any) {
	var scope advice.Scope
	if s.Scope != nil {
		scope = s.Scope()
	}

	_, _ = s.Write([]byte(Printable(s.Hide(advice.Textf(format, args...).Render(scope))) + "\n"))
}

// Logger returns a logger that prints lines from a level on.
func (s *Stderr) Logger(level slog.Level) *slog.Logger { return slog.New(&handler{s: s, level: level}) }

type handler struct {
	s     *Stderr
	level slog.Level
	attrs []slog.Attr
}

// Enabled implements slog.Handler.
func (h *handler) Enabled(_ context.Context, level slog.Level) bool { return level >= h.level }

// Handle implements slog.Handler.
func (h *handler) Handle(_ context.Context, r slog.Record) error {
	line := "sekali: " + r.Message
	if r.Level >= slog.LevelWarn {
		line = "sekali: warning: " + r.Message
	}
	add := func(a slog.Attr) bool {
		line += " " + a.Key + "=" + a.Value.String()
		return true
	}
	for _, a := range h.attrs {
		add(a)
	}
	r.Attrs(add)
	h.s.Linef("%s", advice.Read(line))
	return nil
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &handler{s: h.s, level: h.level, attrs: slices.Concat(h.attrs, attrs)}
}

// WithGroup implements slog.Handler. Groups are not shown.
func (h *handler) WithGroup(string) slog.Handler { return h }

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(stream any) bool {
	if s, ok := stream.(*Stderr); ok {
		stream = s.w
	}
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Progress shows on a terminal what is being done, from the first second on. Call show with how
// much of total is done; 0 means that the total is not known. end removes the line.
func (s *Stderr) Progress(what string) (show func(done, total int64), end func()) {
	if !IsTerminal(s) {
		return func(int64, int64) {}, func() {}
	}
	return s.progress(what, time.Second/2)
}

func (s *Stderr) progress(what string, every time.Duration) (show func(done, total int64), end func()) {
	var done, total atomic.Int64
	stop, stopped := make(chan struct{}), make(chan struct{})
	begun := time.Now()
	go func() {
		defer close(stopped)
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				_, _ = s.Write([]byte("\r\x1b[K"))
				return
			case <-tick.C:
				text := what
				if n := total.Load(); n > 0 {
					text += fmt.Sprintf(": %d of %d", done.Load(), n)
				} else if n := done.Load(); n > 0 {
					text += fmt.Sprintf(": %d", n)
				}
				_, _ = fmt.Fprintf(s, "\r\x1b[K%s (%s)", text, Duration(time.Since(begun).Truncate(time.Second)))
			}
		}
	}()
	return func(n, of int64) { done.Store(n); total.Store(of) }, sync.OnceFunc(func() { close(stop); <-stopped })
}
