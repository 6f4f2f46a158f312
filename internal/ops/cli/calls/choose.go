package calls

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// callChoice has the calls that a resolve is about. They are of one ledger, because the files of their answers are named
// by their numbers.
type callChoice struct {
	in *openCalls
	// named were given by their ids, or are the uncertain calls of a range or a consumer.
	named []calls.Call
	// perhaps are the other calls of that range or consumer, which an interrupted run of the command may have resolved.
	perhaps []calls.Call
	// ifNone is the error if named is empty, and no call of perhaps has the decision.
	ifNone error
}

// chooseCalls returns the calls with these ids, or else those of a consumer.
func (a *app) chooseCalls(ctx context.Context, ids []string, consumer string) (callChoice, error) {
	s, err := a.calls(ctx)
	if err != nil {
		return callChoice{}, err
	}
	if len(ids) > 0 {
		return a.callsByID(ctx, s, ids)
	}

	return a.callsOfConsumer(ctx, s, consumer)
}

func (a *app) callsByID(ctx context.Context, s databases.Stores[*calls.Ledger], ids []string) (callChoice, error) {
	refs, err := usage.ParseRefs("call", advice.CallsList, ids...)
	if err != nil {
		return callChoice{}, err
	}

	var named, others []foundCall
	for _, r := range refs {
		call, err := findCall(ctx, s, r)
		if err != nil {
			return callChoice{}, err
		}
		if r.InRange && call.Row.State != "uncertain" { // most calls between two uncertain ones are done
			others = append(others, call)
		} else {
			named = append(named, call)
		}
	}

	return newCallChoice(named, others, views.ReportGaps(a.App, len(others), len(refs), "uncertain call", advice.CallsList))
}

func (a *app) callsOfConsumer(ctx context.Context, s databases.Stores[*calls.Ledger], consumer string) (callChoice, error) {
	opened, err := s.ToChange(a.App)
	if err != nil {
		return callChoice{}, err
	}

	var named, others []foundCall
	var consumers []string
	for _, in := range opened {
		for _, state := range []string{"uncertain", "made", "open"} {
			for call, err := range ledgers.EachCall(ctx, in.Table, state) {
				if err != nil {
					return callChoice{}, in.Source.Explain(err)
				}
				if state == "uncertain" {
					consumers = append(consumers, call.Consumer)
				}

				if call.Consumer == consumer && state == "uncertain" {
					named = append(named, foundCall{In: &in, Row: call})
				} else if call.Consumer == consumer {
					others = append(others, foundCall{In: &in, Row: call})
				}
			}
		}
	}

	return newCallChoice(named, others, exit.Failf("consumer %q has no uncertain call: see %s. Consumers that have one: %s",
		consumer, advice.CallsList, input.Choices(consumer, consumers)))
}

// newCallChoice takes each call once. It stops after one more than a command can resolve.
func newCallChoice(named, others []foundCall, ifNone error) (callChoice, error) {
	c := callChoice{ifNone: ifNone}
	others = slices.DeleteFunc(others, func(call foundCall) bool { return !ledgers.AwaitsMessage(call.Row) })
	taken := make(map[int64]bool)
	for i, call := range slices.Concat(named, others) {
		isNamed := i < len(named)
		if c.in == nil {
			c.in = call.In
		}
		if c.in.Name != call.In.Name && isNamed {
			return c, exit.Usagef("these are calls of %s and of %s: resolve them separately, with --in NAME",
				c.in.Name, call.In.Name)
		}
		if c.in.Name != call.In.Name || taken[call.Row.ID] || len(c.named) > ledgers.MaxCalls {
			continue
		}

		taken[call.Row.ID] = true
		if isNamed {
			c.named = append(c.named, call.Row)
		} else {
			c.perhaps = append(c.perhaps, call.Row)
		}
	}

	return c, nil
}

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
		return nil, exit.Usagef("--asked-after goes with --not-made, and takes a time such as 2026-12-24T03:00:00Z")
	}

	return slices.DeleteFunc(slices.Clone(all), func(r ledgers.Resolution) bool {
		isLater := !r.Earlier && r.Call.Until.After(asked)
		if isLater {
			a.Stderr.Linef("sekali: call %s stays uncertain: its last request could take effect until %s, so ask the other "+
				"service again", system.Ref(in.Label, r.Call.ID), exactTime(r.Call.Until))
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
		return exit.Usagef("further calls of %s can become uncertain at any time, so say which ones you have asked about: if "+
			"you asked the other service after the last of these %s, add --asked-after %s",
			f.consumer, advice.Plural(len(undecided), "call"), deadline)
	}

	call, who, err := ledgers.ResolvedBefore(ctx, in.DB, undecided)
	if err != nil || call.ID == 0 {
		return in.Source.Explain(err)
	}

	return exit.Failf("call %s was made again after %s had resolved it, and is uncertain again: nothing was done. Ask the other "+
		"service about its new request, with the key %s. If that did nothing either, add --asked-after %s",
		system.Ref(in.Label, call.ID), who, call.CallKey, deadline)
}

func exactTime(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
