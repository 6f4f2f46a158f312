package groups

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Ordered is a consumer with an Order.
type Ordered struct {
	numbering.Consumer

	DB system.Database
	// Row has only the name if the inbox is not given. After a rename, it is ahead of Consumer.Name.
	Row inbox.Consumer
	// Topics are those of its subscriptions, if it has any.
	Topics []string
	// LetterTables may have its dead letters.
	LetterTables []system.Table
}

// OrderedIn lists the ordered consumers of a database.
func OrderedIn(ctx context.Context, s *system.System, d system.Database) (all []Ordered, err error) {
	if d.Order == nil {
		return nil, nil
	}

	consumers, err := d.Groups.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	tables, err := s.Of(d.Name).Complete()
	if err != nil {
		return nil, err
	}
	var rows []inbox.Consumer
	if d.Inbox != nil {
		if rows, err = d.Inbox.Consumers(ctx); err != nil {
			return nil, err
		}
	}
	var subscriptions []recovery.Subscription
	store, err := d.SentStore(ctx)
	if store != nil {
		subscriptions, err = store.Subscriptions(ctx)
	}
	if err != nil {
		return nil, err
	}

	for _, c := range consumers {
		o := Ordered{Consumer: c, DB: d, LetterTables: tables, Row: inbox.Consumer{Name: c.Name}}
		for _, row := range rows {
			if row.Name == c.Name || slices.Contains(row.FormerNames, c.Name) && o.Row.Horizon.IsZero() {
				o.Row = row
			}
		}
		for _, sub := range subscriptions {
			if slices.Contains(o.names(), sub.Consumer) {
				o.Topics = append(o.Topics, sub.Topic)
				if key := wire.ParseRoute(sub.Topic, "").Key; key != sub.Topic { // its producer may not name the exchange
					o.Topics = append(o.Topics, key)
				}
			}
		}
		all = append(all, o)
	}

	return all, nil
}

func (o Ordered) names() []string { return append([]string{o.Row.Name}, o.Row.FormerNames...) }

// EachPage visits the positions of all groups that have begun.
func (o Ordered) EachPage(ctx context.Context, visit func([]numbering.Position) error) error {
	for after := ""; ; {
		names, err := o.DB.Groups.Names(ctx, o.Name, after)
		if len(names) == 0 || err != nil {
			return err
		}
		page, err := o.DB.Groups.Positions(ctx, o.Name, names)
		if err == nil {
			err = visit(page)
		}
		if after = names[len(names)-1]; err != nil {
			return err
		}
	}
}

// eachLetter visits letters with their messages, a page at a time.
func eachLetter(ctx context.Context, table *dlq.Letters, f dlq.Filter, visit func(*dlq.Letter, inbox.Message)) error {
	var page []*dlq.Letter
	for l, err := range table.Each(ctx, f, dlq.OldestFirst) {
		if page = append(page, l); err == nil && len(page) == numbering.Page {
			page, err = nil, private.Of(table).ReadMessages(ctx, page, visit)
		}
		if err != nil {
			return err
		}
	}

	return private.Of(table).ReadMessages(ctx, page, visit)
}

// EachPlaced visits the consumer's letters that f chooses, if they have a group and a number.
func (o Ordered) EachPlaced(ctx context.Context, f dlq.Filter, visit func(numbering.Place)) error {
	placed := func(_ *dlq.Letter, m inbox.Message) {
		if p, ok := o.Place(m); ok {
			visit(p)
		}
	}
	for _, table := range o.LetterTables {
		for _, name := range o.names() {
			f.Consumer = name
			if err := eachLetter(ctx, table.Letters, f, placed); err != nil {
				return err
			}
		}
	}

	return nil
}
