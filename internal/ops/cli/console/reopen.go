package console

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// reopenEvery is how often the console tries the databases that it could not open.
	reopenEvery = 2 * time.Second
	// rescanEvery is how often it looks for tables that a deploy has added.
	rescanEvery = time.Minute
)

// consoleSystem opens what answers, even if that is nothing. It fails only for wrong flags.
func (a *app) consoleSystem(ctx context.Context) (*system.System, error) {
	l, err := databases.LettersIfAny(ctx, a.App)
	if e, ok := errors.AsType[*exit.Error](err); ok && e.Code == exit.Usage {
		return nil, err
	}
	if err != nil {
		if l == nil {
			l = new(databases.Letters)
		}
		l.Unknown = append(slices.Clone(a.Unreachable), system.Unknown{Kind: system.LettersTable, Err: err})
		if l, err = databases.NoLetters(ctx, a.App, l); err != nil {
			return nil, err
		}
	}

	return systems.Open(ctx, a.App, l), nil
}

// servedSystem is the console's system, with the memory of its health.
type servedSystem struct {
	system *system.System
	memory health.Memory
}

// reopen replaces the console's system whenever more of it answers, until ctx ends.
func (a *app) reopen(ctx context.Context, current *atomic.Pointer[servedSystem]) {
	for {
		before, wait := current.Load().system, rescanEvery
		if len(before.Unknown) > 0 {
			wait = reopenEvery
		}
		if backoff.Sleep(ctx, wait) != nil {
			return
		}

		try := *a
		try.Opened, try.Unreachable, try.Secrets = nil, nil, source.Secrets{}
		try.Stderr = report.NewStderr(io.Discard, strings.Clone) // or each try would repeat the warnings
		if s, err := try.consoleSystem(ctx); err == nil && hasMore(s, before) {
			s.Broker = before.Broker
			s.ProbeBroker = before.ProbeBroker
			current.Store(&servedSystem{system: s})
			a.Opened = append(a.Opened, try.Opened...) // redrives may still use the old pools
			continue
		}

		for _, c := range try.Opened {
			_ = c.Close()
		}
	}
}

// hasMore reports whether s has more databases and tables than before, or as many with fewer failures.
func hasMore(s, before *system.System) bool {
	return cmp.Or(parts(s)-parts(before), len(before.Unknown)-len(s.Unknown)) > 0
}

func parts(s *system.System) int {
	n := len(s.Tables())
	for _, d := range s.Databases {
		for _, open := range []bool{d.Inbox != nil, d.Outbox != nil, d.Calls != nil, d.Order != nil} {
			if open {
				n++
			}
		}
	}

	return n
}
