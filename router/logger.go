package router

import (
	"context"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill"
)

// leveled asks for the level before Watermill's adapter builds the attributes of a line.
// Watermill traces two lines for each message.
type leveled struct {
	watermill.LoggerAdapter

	log *slog.Logger
}

// newLogger logs Watermill's lines about starting and stopping at level Debug. The router has its own line.
func newLogger(l *slog.Logger) watermill.LoggerAdapter {
	quieter := map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug}
	return leveled{watermill.NewSlogLoggerWithLevelMapping(l, quieter), l}
}

func (l leveled) Trace(msg string, fields watermill.LogFields) {
	if l.log.Enabled(context.Background(), watermill.LevelTrace) {
		l.LoggerAdapter.Trace(msg, fields)
	}
}

func (l leveled) Debug(msg string, fields watermill.LogFields) {
	if l.log.Enabled(context.Background(), slog.LevelDebug) {
		l.LoggerAdapter.Debug(msg, fields)
	}
}

// Info leaves out Watermill's last line, which is wrong if handlers are still running.
func (l leveled) Info(msg string, fields watermill.LogFields) {
	if msg != "All messages processed" {
		l.LoggerAdapter.Info(msg, fields)
	}
}

func (l leveled) With(fields watermill.LogFields) watermill.LoggerAdapter {
	return leveled{l.LoggerAdapter.With(fields), l.log}
}
