package order

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Missing lists those of the letters that f chooses whose groups wait for them, or will. It applies each consumer's
// rules to the letter's own message. consumer also covers its former names and its queue; "" means all consumers.
func (s privateStore) Missing(ctx context.Context, letters *dlq.Letters, consumer string, f dlq.Filter) (all []orderview.Missing, err error) {
	const op = "look for missing messages"
	owners, err := s.owners(ctx, consumer)
	if err != nil {
		return nil, wrap(op, err)
	}

	filters := []dlq.Filter{f}
	if consumer != "" && len(owners) == 1 {
		filters = owners[0].narrow(f)
	}
	seen := make(map[int64]bool)
	for _, f := range filters {
		for l, err := range letters.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return nil, wrap(op, err)
			}
			if i := slices.IndexFunc(owners, func(o *owner) bool { return o.owns(l) }); i >= 0 && !seen[l.ID] {
				seen[l.ID] = true
				owners[i].add(l)
			}
		}
	}

	for _, o := range owners {
		if err := o.read(ctx, letters); err != nil {
			return nil, wrap(op, err)
		}
		open, err := s.notPassed(ctx, o.found)
		if err != nil {
			return nil, wrap(op, err)
		}
		all = append(all, open...)
	}
	return all, nil
}

// owner is a registered consumer with its dead letters.
type owner struct {
	names   []string // the present one first
	queue   string   // with its virtual host
	config  Config
	known   bool // the config is recorded
	ordered bool // it has rows. Numbered messages also reach consumers without an Order.

	unread []*dlq.Letter
	found  []orderview.Missing
}

// owners returns the consumer with this name, or all.
func (s *Store) owners(ctx context.Context, consumer string) (all []*owner, err error) {
	registry, err := s.db.Beside(ctx, "sekali_consumers")
	if err != nil {
		return nil, err
	}

	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var name, queue, former string
			if scan(&name, &queue, &former); q.Err != nil || consumer != "" && name != consumer {
				return
			}
			var names []string
			q.Err = json.Unmarshal([]byte(former), &names)
			all = append(all, &owner{names: append([]string{name}, names...), queue: queue})
		}, "SELECT name, queue, former_names FROM "+registry.Schema+"sekali_consumers ORDER BY name")

		for _, o := range all {
			o.config, o.known = s.recorded(q, o.names[0])
			for _, table := range []string{s.groups, s.held} {
				o.ordered = o.ordered || q.One([]any{new(int)}, "SELECT 1 FROM "+table+" WHERE consumer = ? LIMIT 1", o.names[0])
			}
		}
	})
	return all, err
}

// narrow returns filters that the table's indexes serve, and that together choose all that the consumer owns.
func (o *owner) narrow(f dlq.Filter) (all []dlq.Filter) {
	for _, name := range o.names {
		f.Consumer = name
		all = append(all, f)
	}

	f.Consumer, f.Queue = "", o.queue
	if parts := strings.SplitN(o.queue, "/", 3); len(parts) == 3 && parts[0] == "" {
		f.Queue = parts[2]
	}
	return append(all, f)
}

func (o *owner) owns(l *dlq.Letter) bool {
	switch {
	case l.Consumer != "":
		return slices.Contains(o.names, l.Consumer)
	case l.VirtualHost != "":
		return wire.QueueName(l.VirtualHost, l.Queue) == o.queue
	}
	return l.Queue != "" && l.Queue == o.queue
}

// add notes a letter. Older releases record no rules: they name the place in the reason of each letter that they make,
// and for the other letters the default headers are all there is.
func (o *owner) add(l *dlq.Letter) {
	if o.known || o.ordered && l.Reason != dlq.Failed {
		o.unread = append(o.unread, l)
	} else if group, number, ok := wire.ParsePlace(l.Error); ok {
		o.found = append(o.found, orderview.Missing{
			Letter: l.ID, State: l.State, Consumer: o.names[0], Group: group, Number: number,
		})
	}
}

func (o *owner) read(ctx context.Context, letters *dlq.Letters) error {
	by, err := o.config.rules()
	if err != nil {
		return err
	}

	c := numbering.Consumer{Group: by.group, Number: by.number}
	return private.Of(letters).ReadMessages(ctx, o.unread, func(l *dlq.Letter, m inbox.Message) {
		if p, ok := c.Place(m); ok {
			o.found = append(o.found, orderview.Missing{
				Letter: l.ID, State: l.State, Consumer: o.names[0], Group: p.Group, Number: p.Number,
			})
		}
	})
}

// notPassed drops the letters of one consumer whose numbers are done.
func (s *Store) notPassed(ctx context.Context, all []orderview.Missing) (open []orderview.Missing, err error) {
	for page := range slices.Chunk(all, 500) {
		groups, done := make([]string, len(page)), make(map[string]int64)
		for i, m := range page {
			groups[i] = m.Group
		}

		err := s.db.Read(ctx, func(q *sqldb.Tx) {
			q.Each(func(scan func(...any)) {
				var group string
				var n int64
				scan(&group, &n)
				done[group] = n
			}, "SELECT group_key, done FROM "+s.groups+" WHERE consumer = ? AND group_key IN ?", page[0].Consumer, groups)
		})
		if err != nil {
			return nil, err
		}

		for _, m := range page {
			if last, begun := done[m.Group]; !begun || m.Number > last {
				open = append(open, m)
			}
		}
	}
	return open, nil
}

// checkLetters refuses to give up a number that is an open dead letter in the store's own database.
func (s *Store) checkLetters(ctx context.Context, consumer, group string, last int64) error {
	letters, err := dlq.Open(ctx, s.pool, dlq.Config{
		AllowLossOnCrash: true, AllowReadOnly: true, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		if !errors.Is(err, sqldb.ErrNoLettersTable) { // this user need not have access to it
			secret.Logger(nil).WarnContext(ctx, "a number is given up without a look at the dead letters",
				"consumer", consumer, "err", err)
		}
		return nil
	}

	open, err := private.Of(s).Missing(ctx, letters, consumer, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}})
	for _, m := range open {
		if m.Group == group && m.Number <= last {
			return refuse("number %d is dead letter %d: redrive it, or discard it first", m.Number, m.Letter)
		}
	}
	return err
}
