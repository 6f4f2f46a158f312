package secret

import (
	"context"
	"fmt"
	"log/slog"
)

// Logger returns a logger that masks what it passes to l, or to [slog.Default] if l is nil. A line whose level is
// disabled is not read.
func Logger(l *slog.Logger) *slog.Logger {
	if l == nil {
		l = slog.Default()
	}
	if _, masks := l.Handler().(handler); masks {
		return l
	}
	return slog.New(handler{l.Handler()})
}

type handler struct{ slog.Handler }

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	masked := slog.NewRecord(r.Time, r.Level, Mask(r.Message), r.PC)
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

// maskAttr keeps the type of a value that has no secret, and an error stays an error.
func maskAttr(a slog.Attr) slog.Attr {
	a.Value = a.Value.Resolve()
	switch a.Value.Kind() { //nolint:exhaustive // the others are no texts
	case slog.KindGroup:
		a.Value = slog.GroupValue(maskAttrs(a.Value.Group())...)
	case slog.KindString:
		a.Value = slog.StringValue(Mask(a.Value.String()))
	case slog.KindAny:
		text := fmt.Sprintf("%+v", a.Value.Any()) // as slog prints it; fmt survives a nil pointer
		if masked := Mask(text); masked != text {
			if err, ok := a.Value.Any().(error); ok {
				return slog.Any(a.Key, &maskedError{Mask(err.Error()), err})
			}
			return slog.String(a.Key, masked)
		}
	}
	return a
}
