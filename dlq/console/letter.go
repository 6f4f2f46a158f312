package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

type letterPage struct {
	letters.Listed
	trace.Trace

	History []dlq.Event
	Headers map[string]any
	Masked  bool // Headers has a mask in place of a secret
	Edited  bool
	Edit    *editForm   // nil if it cannot be edited now
	Offer   string      // what a redrive does with it
	Option  string      // the exception that it needs
	Passed  string      // warns about the order of its lane
	Gap     *groups.Gap // that it leaves in an ordered group

	CallIsResolved bool // it has died of an uncertain call, whose result is known by now

	CollectedFrom string
	Move          *dlq.Move     // nil if no edit has changed its queue
	FailsAgain    string        // why a redrive alone does not help
	KeyChanges    []advice.Text // warn that a redrive would change its routing key
}

// hasNoUncertainCall is false unless the calls in the letter's own database could be read.
func (p *letterPage) hasNoUncertainCall(s *system.System) bool {
	hasLedger := slices.ContainsFunc(s.Databases, func(d system.Database) bool { return d.Name == p.Inbox && d.Calls != nil })
	if !hasLedger || p.Key == "" || len(p.Unknown) > 0 {
		return false
	}

	for _, call := range p.Calls {
		if call.State == "uncertain" {
			return false
		}
	}

	return true
}

// letter shows one dead letter: what is proven about it, what came of it, and its message.
func (h *Handler) letter(ctx context.Context, r *http.Request) (view, error) {
	id, _ := strconv.ParseInt(r.FormValue("id"), 10, 64)
	everywhere := h.system // what came of a message can be in any database
	h, err := h.ofLetter(ctx, r.FormValue("in"), id)
	if err != nil {
		return view{}, err
	}
	l, err := private.Of(h.letters).Peek(ctx, id, shownBody+1)
	if err != nil {
		return view{}, err
	}
	js, err := h.letters.Judge(ctx, l)
	if err != nil {
		return view{}, err
	}
	listed, err := h.withPreviews(ctx, letters.Judged{Letter: l, Judgement: js[0]})
	if err != nil {
		return view{}, err
	}
	p := letterPage{Listed: listed[0]}
	if p.History, err = h.letters.History(ctx, id); err != nil {
		return view{}, err
	}
	p.Headers = maps.Clone(l.Message.Headers)
	maps.DeleteFunc(p.Headers, func(name string, _ any) bool { return wire.Ours(name) }) // the page shows their facts
	if !h.showsSecrets(r) {
		masked := secret.Headers(p.Headers)
		p.Headers, p.Masked = masked, len(masked) > 0 && !reflect.DeepEqual(masked, p.Headers)
	}
	p.Edited = slices.ContainsFunc(p.History, func(e dlq.Event) bool { return e.What == "edited" })
	if p.Edited {
		if p.Move, err = letters.MoveOf(ctx, h.system, l); err != nil {
			return view{}, err
		}
	}
	chain, _ := letter.Text(l.Message.Headers[wire.HeaderCorrelation])
	own, _ := letter.Text(l.Message.Headers["event_id"])
	p.Trace = trace.Read(ctx, everywhere, l.Key, cmp.Or(chain, own, l.Key), system.RowLimit)
	p.CallIsResolved = p.CallIsInDoubt() && p.hasNoUncertainCall(everywhere)
	if l.State != dlq.Resolved {
		if p.Gap, err = groups.GapOf(ctx, h.system, l); err != nil {
			p.Unknown, err = append(p.Unknown, system.Unknown{Kind: system.PartOrdering, Err: err}), nil
		}
	}
	p.Passed = letters.Order(ctx, h.system, l)
	p.Offer, p.Option = letters.Offer(p.Judged)
	p.FailsAgain = letters.FailsAgain(ctx, h.system, p.Judged)
	p.CollectedFrom = letters.Source(ctx, h.system, l)
	if p.Offer != "" && p.Inbox == "" {
		alone := dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{id}}, AcceptUnknown: true}
		plan, _ := h.preflight(ctx, alone) // the redrive itself reports errors
		p.KeyChanges = plan.KeyChanges
	}
	if slices.Contains(edits, l.State) && l.MergedInto == 0 {
		p.Edit, err = h.editForm(ctx, l)
	}
	return view{Name: "letter", In: h.table, Title: "Dead letter " + system.Ref(h.table, id), Data: p}, err
}
