package calls

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/redriving"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// idMark stands for the id of a call in the name of its answer's file.
const idMark = "{id}"

type resolveFlags struct {
	made, consumer string
	askedAfter     string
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

If you say --not-made and the call did take effect, it happens twice. So with --consumer,
and for a call that was resolved before, --not-made needs --asked-after. It then leaves
out each call whose last request could take effect after you asked the other service.

If the command is interrupted, run it again: it sends the letters that are left.

It never changes a call that is not uncertain, or that was made again while it asked.`,
		Example: `  sekali calls resolve 12 --made label.json --why "the courier has label 4711"
  sekali calls resolve 13 14 --made 'labels/{id}.json' --why "the courier's list"
  sekali calls resolve --consumer courier.book --not-made \
    --asked-after 2026-12-24T03:00:00Z --why "it got nothing"`,
	}
	fs := c.Flags()
	fs.StringVar(&f.made, "made", "", "the call took effect, and this `file` has the answer")
	fs.BoolVar(&f.notMade, "not-made", false, "the call did nothing")
	fs.StringVar(&f.consumer, "consumer", "", "all uncertain calls of this `consumer`")
	fs.StringVar(&f.askedAfter, "asked-after", "", "you have asked the other service after this `time`, in RFC 3339")
	fs.StringArrayVar(&f.headers, "set-header", nil, "metadata of the answer, as `name=value`")
	fs.BoolVar(&f.raw, "raw", false, usage.RawUsage)

	c.RunE = func(c *cobra.Command, ids []string) error {
		switch {
		case f.consumer == "" && len(ids) == 0:
			return usage.AtLeast("ID")(c, ids)
		case f.consumer != "" && len(ids) > 0:
			return exit.Usagef("give either ids or --consumer")
		case (f.made != "") == f.notMade:
			return exit.Usagef("did the call take effect? Give either --made FILE or --not-made")
		}
		return a.resolveCalls(c.Context(), f, ids)
	}
	return c
}

func (a *app) resolveCalls(ctx context.Context, f resolveFlags, ids []string) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	f.consumer = databases.ConsumerName(ctx, a.App, f.consumer)
	chosen, err := a.chooseCalls(ctx, ids, f.consumer)
	if err != nil {
		return err
	}
	named, err := a.resolutions(ctx, f, chosen, note)
	if err != nil {
		return err
	}
	all, err := a.askedAbout(ctx, f, chosen.in, named)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return exit.Failf("nothing was done, see above")
	}
	if err := a.askToResolve(ctx, f, all); err != nil {
		return err
	}
	a.Flags.Yes = true // the answer also holds for their letters

	o := chosen.in
	resolved, err := ledgers.ResolveCalls(ctx, o.Table, all, note)
	for _, r := range resolved {
		a.sayResolved(o, r)
	}
	switch {
	case len(resolved) == 0, errors.Is(err, sqldb.ErrUnconfirmed):
		return o.Source.Explain(err)
	case err != nil:
		a.Stderr.Linef("sekali: %s", o.Source.Explain(err))
	}
	if len(resolved) < len(named) {
		err = exit.Leftf("only %d of %d calls were resolved: see %s", len(resolved), len(named), advice.CallsList)
	}

	unsent := a.sendBack(ctx, o, resolved, note)
	if e, ok := errors.AsType[*exit.Error](unsent); ok && e.Code == exit.Usage { // that status says that nothing was done
		unsent = exit.Failf("%w. The decision is stored: to send its letters, run this command again", e.Unwrap())
	}

	return cmp.Or(unsent, err)
}

func (a *app) askToResolve(ctx context.Context, f resolveFlags, all []ledgers.Resolution) error {
	question := "This makes " + advice.Plural(len(all), "call") + " again"
	if f.made != "" {
		question = "This publishes the answer of " + advice.Plural(len(all), "call")
	}
	if earlier := len(all) - len(slices.DeleteFunc(slices.Clone(all), isEarlier)); earlier > 0 {
		question += fmt.Sprintf(" (%d resolved before: only letters that are still unsent are sent)", earlier)
	}
	if f.notMade && slices.ContainsFunc(all, func(r ledgers.Resolution) bool { return r.Call.Forgotten }) {
		a.Stderr.Linef("sekali: a restore has made calls uncertain, and they may have been made with other keys: " +
			"--not-made is right only for those that the other service cannot find by their content")
	}

	if f.consumer != "" || len(all) > invocation.Few {
		return a.Confirm(ctx, question)
	}

	return a.Ask(ctx, question)
}

func isEarlier(r ledgers.Resolution) bool { return r.Earlier }

func (a *app) sayResolved(o *openCalls, r ledgers.Resolution) {
	out := map[string]any{"call": r.Call.ID, "resolved": r.String()}
	if o.Label != "" {
		out["in"] = o.Label
	}
	format := "Resolved call %s: %s."
	if r.Earlier {
		out["earlier"] = true
		format = "Call %s was resolved before: %s."
	}

	a.Out.Object(out, func() { a.Out.Linef(format, system.Ref(o.Label, r.Call.ID), r) })
}

// resolutions reads and checks all answers, before any call changes.
func (a *app) resolutions(
	ctx context.Context, f resolveFlags, chosen callChoice, note inbox.Note,
) (all []ledgers.Resolution, err error) {
	metadata, err := usage.HeaderPairs("--set-header", f.headers)
	if err != nil {
		return nil, err
	}

	var size int
	answers := make(map[string][]byte) // by file, because standard input can be read only once
	for i, call := range slices.Concat(chosen.named, chosen.perhaps) {
		isNamed := i < len(chosen.named)
		r := ledgers.Resolution{Call: call, Made: f.made != "", Metadata: metadata}
		file := strings.ReplaceAll(f.made, idMark, usage.Number(call.ID))
		if _, isRead := answers[file]; r.Made && !isRead {
			answer, err := a.ReadAnswer(file, f.raw)
			if err != nil && isNamed {
				return nil, exit.Failf("read the answer in %q: %w", file, err)
			}
			if err != nil { // so this command has not resolved the call
				continue
			}
			answers[file] = answer
		}
		r.Answer = answers[file]

		r.Earlier, err = ledgers.IsEarlier(ctx, chosen.in.Table, r, note)
		if err != nil {
			return nil, chosen.in.Source.Explain(err)
		}
		if !isNamed && !r.Earlier {
			continue
		}

		all = append(all, r)
		size += len(r.Answer)
		switch {
		case size > 0 && len(all) > 1 && file == f.made:
			return nil, exit.Usagef("%s: give each its own file, as in --made 'answers/%s.json'", ledgers.ErrSharedAnswer, idMark)
		case size > input.MaxFile:
			return nil, exit.Failf("together, the answers are larger than 16 MiB: resolve fewer calls at once")
		}
	}
	if len(all) == 0 {
		return nil, chosen.ifNone
	}

	return all, ledgers.CheckResolutions(all)
}

// sendBack redrives the dead letters of resolved calls.
func (a *app) sendBack(ctx context.Context, o *openCalls, resolved []ledgers.Resolution, note inbox.Note) error {
	l, err := a.callsLetters(ctx)
	if err != nil {
		return err
	}
	own := l.Of(o.Name)
	found, letterless, err := ledgers.RedrivesOfCalls(ctx, own, resolved, note)
	if url, _ := brokers.URL(a.App); err == nil && len(letterless) > 0 && url != "" && len(own.Tables()) > 0 {
		if err := a.collectOfCalls(ctx, l, letterless); err != nil {
			return err
		}
		found, letterless, err = ledgers.RedrivesOfCalls(ctx, own, resolved, note)
	}
	if err != nil {
		return l.Explain(err)
	}

	var f redriving.Flags
	for _, one := range found {
		if err := one.Reopen(ctx); err != nil {
			return l.Explain(err)
		}
		f.Config = one.Config
		f.States = one.Config.Filter.States
		for _, id := range one.Config.Filter.IDs {
			f.Refs = append(f.Refs, usage.Ref{In: one.Name, ID: id})
		}
	}
	if len(f.Refs) > 0 {
		err = redriving.Redrive(ctx, a.App, f)
	}
	for _, call := range letterless {
		a.Stderr.Linef("sekali: call %s: %s", system.Ref(o.Label, call.ID), call.Advice())
	}

	decidedNow := slices.DeleteFunc(slices.Clone(resolved), isEarlier)
	switch {
	case err == nil && len(letterless) > 0:
		return exit.Leftf("%s not sent, see above", advice.Plural(len(letterless), "letter"))
	case len(f.Refs)+len(decidedNow) == 0:
		return exit.Failf("call %s is not uncertain, and no letter is left to send: nothing was done",
			system.Ref(o.Label, resolved[0].Call.ID))
	}

	return err
}

func (a *app) collectOfCalls(ctx context.Context, l *databases.Letters, all []ledgers.Letterless) error {
	b, err := brokers.Connect(ctx, a.App)
	if err != nil {
		return err
	}

	collected := make(map[string]bool)
	for _, call := range all {
		if !collected[call.Consumer] {
			collected[call.Consumer] = true
			err = errors.Join(err, redriving.CollectFirst(ctx, a.App, l, b, dlq.Filter{Consumer: call.Consumer}))
		}
	}
	return err
}
