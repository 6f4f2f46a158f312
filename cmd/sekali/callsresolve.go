package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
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
	o, err := a.calls(ctx)
	if err != nil {
		return err
	}

	chosen, err := o.choose(ctx, ids, f.consumer)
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

	resolved, err := ops.ResolveCalls(ctx, o.Ledger, all, note)
	for _, r := range resolved {
		a.out.Object(map[string]any{"call": r.Call.ID, "resolved": r.String()}, func() {
			a.out.Linef("Resolved call %d: %s.", r.Call.ID, r)
		})
	}
	switch {
	case len(resolved) == 0:
		return o.source.Explain(err)
	case err != nil:
		a.stderr.Linef("sekali: %s", o.source.Explain(err))
		err = leftf("only %d of %d calls were resolved: see sekali calls list", len(resolved), len(all))
	}

	if err := a.sendBack(ctx, resolved, note); err != nil {
		return err
	}
	return err
}

// choose returns the calls with these ids, or else the uncertain ones of a consumer.
func (o *openCalls) choose(ctx context.Context, ids []string, consumer string) (all []calls.Call, err error) {
	for _, id := range ids {
		call, err := o.find(ctx, id)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(all, func(c calls.Call) bool { return c.ID == call.ID }) {
			all = append(all, call)
		}
	}
	if len(ids) > 0 {
		return all, nil
	}

	for call, err := range ops.EachCall(ctx, o.Ledger, "uncertain") {
		if err != nil {
			return nil, o.source.Explain(err)
		}
		if call.Consumer == consumer && len(all) <= ops.MaxCalls {
			all = append(all, call)
		}
	}
	if len(all) == 0 {
		return nil, failf("consumer %q has no uncertain call: see sekali calls list", consumer)
	}
	return all, nil
}

// resolutions reads and checks all answers, before any call changes.
func (a *app) resolutions(f resolveFlags, chosen []calls.Call) ([]ops.Resolution, error) {
	metadata, err := headerPairs("--set-header", f.headers)
	if err != nil {
		return nil, err
	}

	all, size := make([]ops.Resolution, len(chosen)), 0
	for i, call := range chosen {
		all[i] = ops.Resolution{Call: call, Made: f.made != "", Metadata: metadata}
		if f.notMade {
			continue
		}

		name := strings.ReplaceAll(f.made, idMark, number(call.ID))
		if all[i].Answer, err = a.answer(name, f.raw); err != nil {
			return nil, failf("read the answer in %q: %w", name, err)
		}
		switch size += len(all[i].Answer); {
		case size > 0 && len(chosen) > 1 && name == f.made:
			return nil, usagef("%s: give each its own file, as in --made 'answers/%s.json'", ops.ErrSharedAnswer, idMark)
		case size > ops.MaxFile:
			return nil, failf("together, the answers are larger than 16 MiB: resolve fewer calls at once")
		}
	}

	return all, ops.CheckResolutions(all)
}

func (a *app) answer(file string, raw bool) ([]byte, error) {
	saved, err := ops.ReadFile(file, a.stdin)
	if err != nil || raw {
		return saved, err
	}

	body, err := ops.ParseBody(saved)
	if err != nil {
		return nil, fmt.Errorf("%w; correct the file, or give --raw to publish it as it is", err)
	}
	return body, nil
}

// sendBack redrives the dead letters of resolved calls.
func (a *app) sendBack(ctx context.Context, resolved []ops.Resolution, note inbox.Note) error {
	s, l, err := a.callsSystem(ctx)
	if err != nil {
		return err
	}
	config, missing, err := s.RedriveOfCalls(ctx, resolved, note)
	if url, _ := a.brokerURL(); err == nil && len(missing) > 0 && url != "" && l != nil {
		if err := a.collectOfCalls(ctx, l, missing); err != nil {
			return err
		}
		config, missing, err = s.RedriveOfCalls(ctx, resolved, note)
	}
	if err != nil {
		return l.explain(err)
	}

	if len(config.Filter.IDs) > 0 {
		f := redriveFlags{config: config}
		f.Filter = config.Filter
		err = a.redrive(ctx, f)
	}
	for _, call := range missing {
		a.stderr.Linef("sekali: call %d: its dead letter is not in the table: collect its dead letter queue "+
			"(sekali dlq collect), or let its service do that, then: %s", call.ID, ops.SuggestRedrive(call.Key))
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
