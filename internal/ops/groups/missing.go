package groups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/order"
)

// GapsOf returns the gaps that dead letters leave if they are given up, also if nothing is held behind them yet.
func GapsOf(ctx context.Context, s *system.System, f dlq.Filter) (all []Gap, err error) {
	if !slices.ContainsFunc(s.Databases, func(d system.Database) bool { return d.Order != nil }) {
		return namedGaps(ctx, s, f)
	}

	for _, d := range s.Databases {
		if d.Order == nil {
			continue
		}

		missing, err := MissingLetters(ctx, d.Order, s.Letters, "", f)
		if err != nil {
			return nil, d.Explained(err)
		}
		for _, m := range missing {
			all = append(all, Gap{Database: d.Name, Consumer: m.Consumer, Group: m.Group, Next: m.Number, Letter: m.Letter, In: s.Label(s.Name)})
		}
	}

	return all, nil
}

// namedGaps is for a system that cannot reach its consumers' tables. It finds only the letters whose reason names
// their place, so it serves advice, and no check.
func namedGaps(ctx context.Context, s *system.System, f dlq.Filter) (all []Gap, err error) {
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		if group, number, ok := wire.ParsePlace(l.Error); ok {
			all = append(all, Gap{Consumer: l.Consumer, Group: group, Next: number, Letter: l.ID})
		}
	}

	return all, nil
}

// GapOf is GapsOf for one letter. It returns nil if there is none.
func GapOf(ctx context.Context, s *system.System, l *dlq.Letter) (*Gap, error) {
	all, err := GapsOf(ctx, s, dlq.Filter{IDs: []int64{l.ID}})
	if len(all) == 0 {
		return nil, err
	}

	return &all[0], nil
}

// FindMissing sets Letter or Doubt of each gap whose missing messages can still come.
func FindMissing(ctx context.Context, s *system.System, gaps []Gap) error {
	_, err := findMissing(ctx, s, gaps)
	return err
}

// findMissing also returns what the broker has for the consumer of the last gap.
func findMissing(ctx context.Context, s *system.System, gaps []Gap) (last InBroker, err error) {
	if len(gaps) == 0 {
		return last, nil
	}

	// The broker comes first, because letters move from there to the table.
	queues, err := QueuesOfGaps(ctx, s)
	if _, unreachable := errors.AsType[system.Unknown](err); err != nil && !unreachable {
		return last, err
	}
	brokerErr := err

	letters := make(map[[2]string][]missingIn) // by database and consumer
	pending := make(map[[2]string]InBroker)
	for i := range gaps {
		g := &gaps[i]
		at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == g.Database && d.Order != nil })
		if at < 0 {
			return last, fmt.Errorf("database %q is unreachable, or has no ordered consumer", g.Database)
		}

		store, owner := s.Databases[at].Order, [2]string{g.Database, g.Consumer}
		if _, read := letters[owner]; !read {
			found := InBrokerOf(queues, g.Consumer, brokerErr)
			if err := found.AddStored(ctx, s.Databases[at], g.Consumer); err != nil {
				return last, s.Databases[at].Explained(err)
			}
			pending[owner] = found

			if letters[owner], err = missing(ctx, s.Of(g.Database), store, g.Consumer); err != nil {
				return last, err
			}
		}
		progress, err := private.Of(store).Progress(ctx, g.Consumer, g.Group)
		if err != nil {
			return last, err
		}

		last = pending[owner]
		if !g.explain(letters[owner], progress) && !g.Due() && g.Doubt == nil {
			g.Doubt = last.Doubt()
		}
	}

	return last, nil
}

// maxStored limits the count of a consumer's stored messages. One is enough for a doubt.
const maxStored = 5000

// AddStored adds the retries of a consumer in its database, and the messages that wait behind them.
func (b *InBroker) AddStored(ctx context.Context, d system.Database, consumer string) error {
	if d.Inbox == nil || d.Link == nil {
		return nil
	}
	hasTable, err := queued.Beside(ctx, d.Link.Outbox)
	if err != nil || !hasTable {
		return err
	}
	registered, _, err := d.Inbox.Consumer(ctx, consumer)
	if err != nil {
		return err
	}

	queue := wire.ParseQueueID(registered.Queue)
	return d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		for _, t := range queued.SummarizeFirst(q, maxStored) {
			if wire.QueueOn(t.Broker, t.Queue) == queue {
				b.retrying += t.Rows - t.Holds
			}
		}
	})
}

// missingIn is a dead letter that a group lacks, with the label of its table.
type missingIn struct {
	Missing

	in string
}

func missing(ctx context.Context, s *system.System, store *order.Store, consumer string) (all []missingIn, err error) {
	unresolved := dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked, dlq.Sent, dlq.Discarded}}
	unread := s.EachTable(func(t system.Table) error {
		found, err := MissingLetters(ctx, store, t.Letters, consumer, unresolved)
		for _, m := range found {
			all = append(all, missingIn{m, s.Label(t.Name)})
		}
		return err
	})

	return all, system.Incomplete(unread)
}

// explain sets Letter or Doubt by what the databases know. It reports whether all missing messages are accounted for.
func (g *Gap) explain(letters []missingIn, p orderview.Progress) (accounted bool) {
	group, discarded := wire.StoredForms(g.Group)[0], make(map[int64]bool)
	for _, m := range letters {
		switch {
		case m.Group != group || m.Number < g.Next || m.Number >= g.FirstHeld:
		case m.State == dlq.Discarded:
			discarded[m.Number] = true
		case m.State == dlq.Sent:
			g.Doubt = advice.Textf("number %d is dead letter %s, which was redriven and may be on its way",
				m.Number, system.Ref(m.in, m.Letter))
		case g.Letter == 0:
			g.Letter, g.In = m.Letter, m.in
		}
	}

	switch {
	case g.Letter != 0:
		g.Doubt = nil
	case g.Doubt == nil && p.Failed && !g.Due() && !discarded[p.Next]:
		g.Doubt = advice.Textf("number %d has failed, and may wait for a retry or be an uncollected dead letter",
			p.Next)
	}
	return g.Letter != 0 || int64(len(discarded)) == g.FirstHeld-g.Next
}

// QueuesOfGaps is queues.Read, but returns nothing for a system without a broker or dead letters.
func QueuesOfGaps(ctx context.Context, s *system.System) ([]queues.Queue, error) {
	if s.Broker == nil || s.Letters == nil {
		return nil, nil
	}

	return queues.Read(ctx, s)
}

// InBroker is what the broker has for a consumer. It cannot say of which groups the messages are.
type InBroker struct {
	err              error
	Asked            bool
	retrying, queued int64
	Waiting          int64 // as queued, but also if the consumer runs
	Dead             int64
	deadIn           []string
}

// InBrokerOf sums up a consumer's queues. err says why the broker has not counted them.
func InBrokerOf(statuses []queues.Queue, consumer string, err error) InBroker {
	b := InBroker{err: err}
	own := slices.DeleteFunc(slices.Clone(statuses), func(q queues.Queue) bool { return q.Consumer != consumer || q.Broker == nil })
	for _, q := range own {
		b.Asked, b.retrying, b.Waiting = true, b.retrying+int64(q.Broker.Retrying), b.Waiting+int64(q.Broker.Waiting)
		b.Waiting += int64(q.Broker.Scheduled)
		if q.State != dlq.Runs { // a running consumer has taken what came before the held messages
			b.queued += int64(q.Broker.Waiting + q.Broker.Scheduled)
		}
	}
	for _, q := range queues.BacklogOf(own).Uncollected {
		b.Dead, b.deadIn = b.Dead+int64(q.Broker.Dead), append(b.deadIn, q.Broker.DeadLetterQueue)
	}

	return b
}

// CollectFirst ends a sentence about a missing message with the advice to collect dead letters.
func (b InBroker) CollectFirst() advice.Text {
	return advice.Textf("may be among %s: first %s",
		advice.Plural(b.Dead, "uncollected dead letter"), advice.CollectAll.With(b.deadIn...))
}

// Doubt says why a missing message may still be in the broker, or is empty.
func (b InBroker) Doubt() advice.Text {
	switch {
	case b.err != nil:
		return advice.Textf("it may wait for a retry or be an uncollected dead letter, and %s",
			advice.Of(b.err).Mask(secret.Mask))
	case b.Dead > 0:
		return advice.Textf("it may be among the %s in %s",
			advice.Plural(b.Dead, "uncollected dead letter"), strings.Join(b.deadIn, ", "))
	case b.retrying > 0:
		return advice.Textf("it may be retried: the consumer keeps %s for a retry",
			advice.Plural(b.retrying, "message"))
	case b.queued > 0:
		return advice.Textf("it may be in the queue: the consumer does not run, and has %s",
			advice.Plural(b.queued, "message"))
	}

	return nil
}

// CheckRelease refuses to give up the numbers before g.FirstHeld while one of them is a dead letter, or may be. It
// returns a doubt if one of them may still come: then an operator must confirm.
func CheckRelease(ctx context.Context, s *system.System, store *order.Store, g Gap) (doubt advice.Text, err error) {
	progress, err := private.Of(store).Progress(ctx, g.Consumer, g.Group)
	if g.Next = progress.Next; err != nil || g.Due() { // nothing is given up
		return nil, err
	}

	gaps := []Gap{g}
	broker, err := findMissing(ctx, s, gaps)
	switch g = gaps[0]; {
	case err != nil:
		return nil, err
	case g.Letter != 0:
		return nil, fmt.Errorf("a missing message of group %q is dead letter %s: redrive it, or discard it first",
			g.Group, g.Ref())
	case g.Doubt != nil && broker.Dead > 0:
		return nil, advice.Errorf("a missing message of group %q %s", g.Group, broker.CollectFirst())
	}

	return g.Doubt, nil
}
