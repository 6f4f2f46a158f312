package secret

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
)

// Logger returns a logger that masks what it passes to l, or to [slog.Default] if l is nil. A line whose level is
// disabled is not read. The logger also shortens each text to maxLogText bytes, because a key, a header or a handler's error
// can be as large as a message.
func Logger(l *slog.Logger) *slog.Logger {
	if l == nil {
		l = slog.Default()
	}
	if _, masks := l.Handler().(handler); masks {
		return l
	}
	return slog.New(handler{l.Handler()})
}

// maxLogText has room for a stack trace, and leaves a line below the 16 KiB at which container runtimes split it.
const maxLogText = 8 << 10

// forLog masks a text, and then cuts out the middle of a long one. A wrapped error has its cause at the end. In the other
// order, a cut could hide from Mask that the rest is a secret.
func forLog(text string) string {
	text = Mask(text)
	if len(text) <= maxLogText {
		return text
	}

	const kept = maxLogText/2 - 32 // at each end, which leaves room for the mark
	head := strings.ToValidUTF8(text[:kept], "")
	tail := strings.ToValidUTF8(text[len(text)-kept:], "")
	return fmt.Sprintf("%s[… %d bytes left out …]%s", head, len(text)-len(head)-len(tail), tail)
}

type handler struct{ slog.Handler }

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	masked := slog.NewRecord(r.Time, r.Level, forLog(r.Message), r.PC)
	for a := range r.Attrs {
		masked.AddAttrs(maskAttr(a))
	}
	return h.Handler.Handle(ctx, masked)
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(maskAttrs(attrs))}
}

// WithGroup implements slog.Handler.
func (h handler) WithGroup(name string) slog.Handler { return handler{h.Handler.WithGroup(name)} }

func maskAttrs(attrs []slog.Attr) []slog.Attr {
	masked := make([]slog.Attr, len(attrs))
	for i, a := range attrs {
		masked[i] = maskAttr(a)
	}
	return masked
}

// maskAttr keeps the type of a short value that has no secret, and an error stays an error.
func maskAttr(a slog.Attr) slog.Attr {
	a.Value = a.Value.Resolve()
	switch a.Value.Kind() { //nolint:exhaustive // the others are no texts
	case slog.KindGroup:
		a.Value = slog.GroupValue(maskAttrs(a.Value.Group())...)
	case slog.KindString:
		a.Value = slog.StringValue(forLog(a.Value.String()))
	case slog.KindAny:
		text := fmt.Sprintf("%+v", a.Value.Any()) // as slog prints it; fmt survives a nil pointer
		if masked := forLog(text); masked != text {
			if err, ok := a.Value.Any().(error); ok {
				return slog.Any(a.Key, &maskedError{forLog(err.Error()), err})
			}
			return slog.String(a.Key, masked)
		}
	}
	return a
}
