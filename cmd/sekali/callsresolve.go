package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/input"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// idMark stands for the id of a call in the name of its answer's file.
const idMark = "{id}"

type resolveFlags struct {
	made, consumer string
	notMade, raw   bool
	headers        []string
}

func (a *app) callsResolve() *cobra.Command {
	var f resolveFlags
	c := &cobra.Command{
		Use:   "resolve ID... --made FILE|--not-made --why TEXT",
		Short: "Say whether uncertain calls took effect",
		Long: `Decides about up to 1000 uncertain calls, given by their ids or by --consumer, and
sends their dead letters back. Letters that are not in the table are collected first.

  --made FILE  The call took effect. FILE has the answer, as the handler of the
               service would return it. The service publishes it. If the handler
               returns nothing, give an empty file. "-" is standard input. For
               several calls, write {id} in the name. Together, at most 16 MiB.
  --not-made   The call did nothing. The service makes it again, with a new key.
               This is refused while its last request can still take effect.

If you say --not-made and the call did take effect, it happens twice. It never
changes a call that is not uncertain.`,
		Example: `  sekali calls resolve 12 --made label.json --why "the courier has label 4711"
  sekali calls resolve 13 14 --made 'labels/{id}.json' --why "the courier's list"
  sekali calls resolve --consumer courier.book --not-made --why "it got nothing"`,
	}
	fs := c.Flags()
	fs.StringVar(&f.made, "made", "", "the call took effect, and this `file` has the answer")
	fs.BoolVar(&f.notMade, "not-made", false, "the call did nothing")
	fs.StringVar(&f.consumer, "consumer", "", "all uncertain calls of this `consumer`")
	fs.StringArrayVar(&f.headers, "set-header", nil, "metadata of the answer, as `name=value`")
	fs.BoolVar(&f.raw, "raw", false, rawUsage)

	c.RunE = func(c *cobra.Command, ids []string) error {
		switch {
		case f.consumer == "" && len(ids) == 0:
			return atLeast("ID")(c, ids)
		case f.consumer != "" && len(ids) > 0:
			return usagef("give either ids or --consumer")
		case (f.made != "") == f.notMade:
			return usagef("did the call take effect? Give either --made FILE or --not-made")
		}
		return a.resolveCalls(c.Context(), f, ids)
	}
	return c
}

func (a *app) resolveCalls(ctx context.Context, f resolveFlags, ids []string) error {
	note, err := a.note()
	if err != nil {
		return err
	}
	f.consumer = a.consumerName(ctx, f.consumer)
	o, chosen, err := a.chooseCalls(ctx, ids, f.consumer)
	if err != nil {
		return err
	}
	all, err := a.resolutions(f, chosen)
	if err != nil {
		return err
	}

	ask, question := a.ask, "This makes "+plural(len(all), "call")+" again"
	if f.made != "" {
		question = "This publishes the answer of " + plural(len(all), "call")
	}
	if f.notMade && slices.ContainsFunc(chosen, func(c calls.Call) bool { return c.Forgotten }) {
		a.stderr.Linef("sekali: a restore has made calls uncertain, and they may have been made with other keys: " +
			"--not-made is right only for those that the other service cannot find by their content")
	}
	if f.consumer != "" || len(all) > few {
		ask = a.confirm
	}
	if err := ask(ctx, question); err != nil {
		return err
	}
	a.flags.yes = true // the answer also holds for their letters

	resolved, err := ledgers.ResolveCalls(ctx, o.table, all, note)
	for _, r := range resolved {
		out := map[string]any{"call": r.Call.ID, "resolved": r.String()}
		if o.label != "" {
			out["in"] = o.label
		}
		a.out.Object(out, func() { a.out.Linef("Resolved call %s: %s.", system.Ref(o.label, r.Call.ID), r) })
	}
	switch {
	case len(resolved) == 0:
		return o.source.Explain(err)
	case err != nil:
		a.stderr.Linef("sekali: %s", o.source.Explain(err))
		err = leftf("only %d of %d calls were resolved: see %s", len(resolved), len(all), advice.CallsList)
	}

	if err := a.sendBack(ctx, o, resolved, note); err != nil {
		return err
	}
	return err
}

// chooseCalls returns the calls with these ids, or else the uncertain ones of a consumer. They must be of one ledger,
// because the files of their answers are named by their numbers.
func (a *app) chooseCalls(ctx context.Context, ids []string, consumer string) (o *openCalls, all []calls.Call, err error) {
	s, err := a.calls(ctx)
	if err != nil {
		return nil, nil, err
	}
	add := func(c foundCall) error {
		if o != nil && o.name != c.in.name {
			return usagef("these are calls of %s and of %s: resolve them separately, with --in NAME", o.name, c.in.name)
		}
		if o = c.in; len(all) <= ledgers.MaxCalls && !slices.ContainsFunc(all, func(old calls.Call) bool { return old.ID == c.row.ID }) {
			all = append(all, c.row)
		}
		return nil
	}

	refs, err := parseRefs("call", advice.CallsList, ids...)
	if err != nil {
		return nil, nil, err
	}
	var gaps int
	for _, r := range refs {
		call, err := findCall(ctx, s, r)
		if err == nil && r.inRange && call.row.State != "uncertain" { // most calls between two uncertain ones are done
			gaps++
			continue
		}
		if err == nil {
			err = add(call)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	if len(ids) > 0 {
		return o, all, a.reportGaps(gaps, len(refs), "uncertain call", advice.CallsList)
	}

	var consumers []string
	opened, err := s.toChange(a)
	for _, in := range opened {
		for call, err := range ledgers.EachCall(ctx, in.table, "uncertain") {
			consumers = append(consumers, call.Consumer)
			if err == nil && call.Consumer == consumer {
				err = add(foundCall{&in, call})
			}
			if err != nil {
				return nil, nil, in.source.Explain(err)
			}
		}
	}
	if err == nil && len(all) == 0 {
		err = failf("consumer %q has no uncertain call: see %s. Consumers that have one: %s",
			consumer, advice.CallsList, input.Choices(consumer, consumers))
	}
	return o, all, err
}

// resolutions reads and checks all answers, before any call changes.
func (a *app) resolutions(f resolveFlags, chosen []calls.Call) ([]ledgers.Resolution, error) {
	metadata, err := headerPairs("--set-header", f.headers)
	if err != nil {
		return nil, err
	}

	all, size := make([]ledgers.Resolution, len(chosen)), 0
	for i, call := range chosen {
		all[i] = ledgers.Resolution{Call: call, Made: f.made != "", Metadata: metadata}
		if f.notMade {
			continue
		}

		name := strings.ReplaceAll(f.made, idMark, number(call.ID))
		if all[i].Answer, err = a.answer(name, f.raw); err != nil {
			return nil, failf("read the answer in %q: %w", name, err)
		}
		switch size += len(all[i].Answer); {
		case size > 0 && len(chosen) > 1 && name == f.made:
			return nil, usagef("%s: give each its own file, as in --made 'answers/%s.json'", ledgers.ErrSharedAnswer, idMark)
		case size > input.MaxFile:
			return nil, failf("together, the answers are larger than 16 MiB: resolve fewer calls at once")
		}
	}

	return all, ledgers.CheckResolutions(all)
}

func (a *app) answer(file string, raw bool) ([]byte, error) {
	saved, err := input.ReadFile(file, a.stdin)
	if err != nil || raw {
		return saved, err
	}

	body, err := input.ParseBody(saved)
	if err != nil {
		return nil, fmt.Errorf("%w; correct the file, or give --raw to publish it as it is", err)
	}
	return body, nil
}

// sendBack redrives the dead letters of resolved calls.
func (a *app) sendBack(ctx context.Context, o *openCalls, resolved []ledgers.Resolution, note inbox.Note) error {
	l, err := a.callsLetters(ctx)
	if err != nil {
		return err
	}
	own := l.Of(o.name)
	found, missing, err := ledgers.RedrivesOfCalls(ctx, own, resolved, note)
	if url, _ := a.brokerURL(); err == nil && len(missing) > 0 && url != "" && len(own.Tables()) > 0 {
		if err := a.collectOfCalls(ctx, l, missing); err != nil {
			return err
		}
		found, missing, err = ledgers.RedrivesOfCalls(ctx, own, resolved, note)
	}
	if err != nil {
		return l.explain(err)
	}

	var f redriveFlags
	for _, one := range found {
		f.config, f.States = one.Config, one.Config.Filter.States
		for _, id := range one.Config.Filter.IDs {
			f.refs = append(f.refs, ref{in: one.Name, id: id})
		}
	}
	if len(f.refs) > 0 {
		err = a.redrive(ctx, f)
	}
	for _, call := range missing {
		a.stderr.Linef("sekali: call %s: its dead letter is not in the table: collect its dead letter queue (%s), "+
			"or let its service do that, then: %s",
			system.Ref(o.label, call.ID), advice.DLQCollect, advice.DLQRedrive.KeyFlag(call.Key).Why())
	}
	if err == nil && len(missing) > 0 {
		return leftf("%s not sent, see above", plural(len(missing), "letter"))
	}
	return err
}

func (a *app) collectOfCalls(ctx context.Context, l *openLetters, all []calls.Call) error {
	b, err := a.broker(ctx)
	if err != nil {
		return err
	}

	collected := make(map[string]bool)
	for _, call := range all {
		if !collected[call.Consumer] {
			collected[call.Consumer] = true
			err = errors.Join(err, a.collectFirst(ctx, l, b, dlq.Filter{Consumer: call.Consumer}))
		}
	}
	return err
}
