package status

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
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

// RoundOut ends a round of --watch in JSON.
type RoundOut struct {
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
			systems.CloseOpened(ctx, a.App, &memory)
			sys, err = systems.ForStatus(ctx, a.App)
			opened = time.Now()
		}
		if e, ok := errors.AsType[*exit.Error](err); ok && first && e.Code == exit.Usage {
			return err
		}

		h := health.Health{At: time.Now()}
		if err == nil {
			h = read(ctx, sys.Reachable(ctx), &memory, history.Hour)
		} else {
			masked := advice.Errorf("%s", source.Sentence(err).Mask(a.Secrets.Hide))
			h.Unknown = append([]system.Unknown{{Kind: system.TheSystem, Err: masked}}, a.brokerBesides(ctx, err)...)
		}
		if ctx.Err() != nil {
			return nil //nolint:nilerr // an interrupt is how a watch ends
		}
		if len(h.Unknown) > 0 {
			opened = time.Time{}
		}

		a.round(sys, h, first)
		if a.Out.Err() != nil || backoff.Sleep(ctx, interval) != nil {
			return a.Out.Err()
		}
	}
}

// round prints one Health. system is nil if nothing could be opened.
func (a *app) round(system *system.System, h health.Health, first bool) {
	if a.OnTerminal() && !a.Flags.JSON {
		_, _ = io.WriteString(a.Stdout, clearScreen)
		a.SystemLine()
	} else if !first {
		a.Out.Linef("")
	}

	if system != nil {
		a.status(system, h)
	} else {
		a.headline(h)
	}

	out := RoundOut{h.At.UTC(), h.Headline(), h.Healthy(), append([]problem.Problem{}, h.Problems()...), h.Caveats}
	for i, p := range out.Problems {
		out.Problems[i].Text = p.Text.Mask(a.Secrets.Hide)
	}
	a.Out.Object(out, func() { a.Out.Linef("Read at %s. Ctrl-C ends the watch.", report.Time(h.At)) })
}
