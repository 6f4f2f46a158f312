package main

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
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

func (a *app) callsByID(ctx context.Context, s stores[*calls.Ledger], ids []string) (callChoice, error) {
	refs, err := parseRefs("call", advice.CallsList, ids...)
	if err != nil {
		return callChoice{}, err
	}

	var named, others []foundCall
	for _, r := range refs {
		call, err := findCall(ctx, s, r)
		if err != nil {
			return callChoice{}, err
		}
		if r.inRange && call.row.State != "uncertain" { // most calls between two uncertain ones are done
			others = append(others, call)
		} else {
			named = append(named, call)
		}
	}

	return newCallChoice(named, others, a.reportGaps(len(others), len(refs), "uncertain call", advice.CallsList))
}

func (a *app) callsOfConsumer(ctx context.Context, s stores[*calls.Ledger], consumer string) (callChoice, error) {
	opened, err := s.toChange(a)
	if err != nil {
		return callChoice{}, err
	}

	var named, others []foundCall
	var consumers []string
	for _, in := range opened {
		for _, state := range []string{"uncertain", "made", "open"} {
			for call, err := range ledgers.EachCall(ctx, in.table, state) {
				if err != nil {
					return callChoice{}, in.source.Explain(err)
				}
				if state == "uncertain" {
					consumers = append(consumers, call.Consumer)
				}

				if call.Consumer == consumer && state == "uncertain" {
					named = append(named, foundCall{&in, call})
				} else if call.Consumer == consumer {
					others = append(others, foundCall{&in, call})
				}
			}
		}
	}

	return newCallChoice(named, others, failf("consumer %q has no uncertain call: see %s. Consumers that have one: %s",
		consumer, advice.CallsList, input.Choices(consumer, consumers)))
}

// newCallChoice takes each call once. It stops after one more than a command can resolve.
func newCallChoice(named, others []foundCall, ifNone error) (callChoice, error) {
	c := callChoice{ifNone: ifNone}
	others = slices.DeleteFunc(others, func(call foundCall) bool { return !ledgers.AwaitsMessage(call.row) })
	taken := make(map[int64]bool)
	for i, call := range slices.Concat(named, others) {
		isNamed := i < len(named)
		if c.in == nil {
			c.in = call.in
		}
		if c.in.name != call.in.name && isNamed {
			return c, usagef("these are calls of %s and of %s: resolve them separately, with --in NAME",
				c.in.name, call.in.name)
		}
		if c.in.name != call.in.name || taken[call.row.ID] || len(c.named) > ledgers.MaxCalls {
			continue
		}

		taken[call.row.ID] = true
		if isNamed {
			c.named = append(c.named, call.row)
		} else {
			c.perhaps = append(c.perhaps, call.row)
		}
	}

	return c, nil
}
