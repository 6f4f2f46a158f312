package ops

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ordered is a consumer with an Order.
type ordered struct {
	numbering.Consumer

	db Database
	// row has only the name if the inbox is not given. After a rename, it is ahead of Consumer.Name.
	row inbox.Consumer
	// topics are those of its subscriptions, if it has any.
	topics []string
	// tables may have its dead letters.
	tables []Table
}

// orderedIn lists the ordered consumers of a database.
func (s *System) orderedIn(ctx context.Context, d Database) (all []ordered, err error) {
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
	store, err := d.keeps(ctx)
	if store != nil {
		subscriptions, err = store.Subscriptions(ctx)
	}
	if err != nil {
		return nil, err
	}

	for _, c := range consumers {
		o := ordered{Consumer: c, db: d, tables: tables, row: inbox.Consumer{Name: c.Name}}
		for _, row := range rows {
			if row.Name == c.Name || slices.Contains(row.FormerNames, c.Name) && o.row.Horizon.IsZero() {
				o.row = row
			}
		}
		for _, sub := range subscriptions {
			if slices.Contains(o.names(), sub.Consumer) {
				o.topics = append(o.topics, sub.Topic)
			}
		}
		all = append(all, o)
	}

	return all, nil
}

// keeps returns nil if the database does not have the tables of KeepSent.
func (d Database) keeps(ctx context.Context) (*recovery.Store, error) {
	store, err := d.Link.Store(ctx)
	if errors.Is(err, recovery.ErrNoTable) {
		err = nil
	}

	return store, err
}

func (o ordered) names() []string { return append([]string{o.row.Name}, o.row.FormerNames...) }

// eachPage visits the positions of all groups that have begun.
func (o ordered) eachPage(ctx context.Context, visit func([]numbering.Position) error) error {
	for after := ""; ; {
		names, err := o.db.Groups.Names(ctx, o.Name, after)
		if len(names) == 0 || err != nil {
			return err
		}
		page, err := o.db.Groups.Positions(ctx, o.Name, names)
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
			page, err = nil, table.ReadMessages(ctx, page, visit)
		}
		if err != nil {
			return err
		}
	}

	return table.ReadMessages(ctx, page, visit)
}

// eachPlaced visits those of a consumer's letters that have a group and a number.
func (o ordered) eachPlaced(ctx context.Context, states []dlq.State, visit func(numbering.Place)) error {
	placed := func(_ *dlq.Letter, m inbox.Message) {
		if p, ok := o.Place(m); ok {
			visit(p)
		}
	}
	for _, table := range o.tables {
		for _, name := range o.names() {
			if err := eachLetter(ctx, table.Letters, dlq.Filter{Consumer: name, States: states}, placed); err != nil {
				return err
			}
		}
	}

	return nil
}

// eachUnsent visits the rows of a database's outbox, see numbering.Outbox.EachUnsent.
func (d Database) eachUnsent(ctx context.Context, whole bool, visit func(numbering.Unsent) error) error {
	link := d.Link
	switch {
	case d.Outbox == nil:
		return nil
	case link == nil:
		return errOutboxWrapped
	}

	box, err := numbering.OpenOutbox(ctx, link.Pool)
	if err != nil {
		return err
	}

	return box.EachUnsent(ctx, whole, visit)
}

// eachSentPage visits the kept messages of a database, a page at a time, until visit returns false.
func (d Database) eachSentPage(ctx context.Context, f recovery.SentFilter, visit func([]recovery.Sent) (more bool, err error)) error {
	store, err := d.keeps(ctx)
	if store == nil {
		return err
	}

	for {
		page, err := store.SentPage(ctx, f)
		if len(page) == 0 || err != nil {
			return err
		}
		if more, err := visit(page); !more || err != nil {
			return err
		}
		f.After = page[len(page)-1].ID
	}
}
