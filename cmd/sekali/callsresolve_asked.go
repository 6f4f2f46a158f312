package main

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// askedAbout returns the decisions of --not-made without those about a request that the operator cannot have asked
// about, because it ended after --asked-after. See package ledgers for when that flag is needed.
func (a *app) askedAbout(
	ctx context.Context, f resolveFlags, in *openCalls, all []ledgers.Resolution,
) ([]ledgers.Resolution, error) {
	if f.askedAfter == "" {
		return all, checkNeedsNoTime(ctx, f, in, all)
	}
	asked, err := time.Parse(time.RFC3339, f.askedAfter) // "now" would mean something else in a repeat
	if err != nil || !f.notMade {
		return nil, usagef("--asked-after goes with --not-made, and takes a time such as 2026-12-24T03:00:00Z")
	}

	return slices.DeleteFunc(slices.Clone(all), func(r ledgers.Resolution) bool {
		isLater := !r.Earlier && r.Call.Until.After(asked)
		if isLater {
			a.stderr.Linef("sekali: call %s stays uncertain: its last request could take effect until %s, so ask the other "+
				"service again", system.Ref(in.label, r.Call.ID), exactTime(r.Call.Until))
		}
		return isLater
	}), nil
}

// checkNeedsNoTime refuses a --not-made that needs --asked-after.
func checkNeedsNoTime(ctx context.Context, f resolveFlags, in *openCalls, all []ledgers.Resolution) error {
	var undecided []calls.Call
	for _, r := range all {
		if !r.Earlier {
			undecided = append(undecided, r.Call)
		}
	}
	if !f.notMade || len(undecided) == 0 {
		return nil
	}

	deadline := exactTime(ledgers.LastDeadline(undecided))
	if f.consumer != "" {
		return usagef("further calls of %s can become uncertain at any time, so say which ones you have asked about: if "+
			"you asked the other service after the last of these %s, add --asked-after %s",
			f.consumer, plural(len(undecided), "call"), deadline)
	}

	call, who, err := ledgers.ResolvedBefore(ctx, in.db, undecided)
	if err != nil || call.ID == 0 {
		return in.source.Explain(err)
	}

	return failf("call %s was made again after %s had resolved it, and is uncertain again: nothing was done. Ask the other "+
		"service about its new request, with the key %s. If that did nothing either, add --asked-after %s",
		system.Ref(in.label, call.ID), who, call.CallKey, deadline)
}

func exactTime(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
