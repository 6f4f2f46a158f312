package main

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

const (
	// watchReopens is how often a watch opens the databases anew, to find tables that were created meanwhile.
	watchReopens = time.Minute
	// clearScreen also moves the cursor home.
	clearScreen = "\x1b[H\x1b[2J"
)

// roundOut ends a round of --watch in JSON.
type roundOut struct {
	At       time.Time         `json:"at"`
	Headline string            `json:"headline"`
	Healthy  bool              `json:"healthy"`
	Problems []problem.Problem `json:"problems"`
	Caveats  []health.Caveat   `json:"caveats,omitempty"`
}

// watchStatus prints the status until ctx ends, or no one reads it.
func (a *app) watchStatus(ctx context.Context, read health.Reader, interval time.Duration) error {
	var (
		memory health.Memory
		sys    *system.System
		opened time.Time // zero: open it again
	)
	for first := true; ; first = false {
		var err error
		if time.Since(opened) > watchReopens {
			a.closeOpened(ctx, &memory)
			sys, err = a.statusSystem(ctx)
			opened = time.Now()
		}
		if e, ok := errors.AsType[*exitError](err); ok && first && e.code == exitUsage {
			return err
		}

		h := health.Health{At: time.Now()}
		if err == nil {
			h = read(ctx, sys.Reachable(ctx), &memory, history.Hour)
		} else {
			masked := advice.Errorf("%s", source.Sentence(err).Mask(a.secrets.Hide))
			h.Unknown = append([]system.Unknown{{Kind: system.TheSystem, Err: masked}}, a.brokerBesides(ctx, err)...)
		}
		if ctx.Err() != nil {
			return nil //nolint:nilerr // an interrupt is how a watch ends
		}
		if len(h.Unknown) > 0 {
			opened = time.Time{}
		}

		a.round(sys, h, first)
		if a.out.Err() != nil || backoff.Sleep(ctx, interval) != nil {
			return a.out.Err()
		}
	}
}

// round prints one Health. system is nil if nothing could be opened.
func (a *app) round(system *system.System, h health.Health, first bool) {
	if a.onTerminal() && !a.flags.json {
		_, _ = io.WriteString(a.stdout, clearScreen)
		a.systemLine()
	} else if !first {
		a.out.Linef("")
	}

	if system != nil {
		a.status(system, h)
	} else {
		a.headline(h)
	}

	out := roundOut{h.At.UTC(), h.Headline(), h.Healthy(), append([]problem.Problem{}, h.Problems()...), h.Caveats}
	for i, p := range out.Problems {
		out.Problems[i].Text = p.Text.Mask(a.secrets.Hide)
	}
	a.out.Object(out, func() { a.out.Linef("Read at %s. Ctrl-C ends the watch.", report.Time(h.At)) })
}

// closeOpened lets a comparison in the background finish first.
func (a *app) closeOpened(ctx context.Context, memory *health.Memory) {
	memory.Wait(ctx)
	for _, c := range a.opened {
		_ = c.Close()
	}
	a.opened, a.unreachable = nil, nil
}
