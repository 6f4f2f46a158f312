package service

import (
	"context"

	"github.com/sekali-mq/sekali/internal/gauges"
)

// Gauges returns the queue depths, open dead letters and problems that Handler serves at "metrics". It is for
// sekaliprom.Health and sekaliotel's Telemetry.Health: pass them the App.
func (a *App) Gauges(ctx context.Context) []gauges.Sample { return a.console.Gauges(ctx) }
