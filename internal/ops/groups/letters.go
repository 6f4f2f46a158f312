package groups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// Missing is a dead letter with a number that its group has not passed.
type Missing struct {
	Letter          int64
	State           dlq.State
	Consumer, Group string
	Number          int64
}

// MissingLetters lists those of the letters that f chooses whose groups wait for them, or will. It applies each consumer's
// rules to the letter's own message. consumer also covers its former names and its queue; "" means all consumers.
func MissingLetters(ctx context.Context, store *order.Store, letters *dlq.Letters, consumer string, f dlq.Filter) ([]Missing, error) {
	owners, err := readOwners(ctx, store, letters, consumer, f)
	if err != nil {
		return nil, fmt.Errorf("look for missing messages: %w", err)
	}

	var all []Missing
	for _, o := range owners {
		open, err := o.notPassed(ctx, store, letters)
		if err != nil {
			return nil, fmt.Errorf("look for missing messages: %w", err)
		}
		all = append(all, open...)
	}
	return all, nil
}

// owner is a registered consumer with its dead letters.
type owner struct {
	orderview.Reader

	unread []*dlq.Letter // whose place only their message shows
	found  []Missing
}

func readOwners(ctx context.Context, store *order.Store, letters *dlq.Letters, consumer string, f dlq.Filter) ([]*owner, error) {
	readers, err := private.Of(store).Readers(ctx, consumer)
	if err != nil {
		return nil, err
	}
	owners := make([]*owner, len(readers))
	for i, r := range readers {
		owners[i] = &owner{Reader: r}
	}

	filters := []dlq.Filter{f}
	if consumer != "" && len(owners) == 1 {
		filters = owners[0].narrow(f)
	}
	seen := make(map[int64]bool)
	for _, f := range filters {
		for l, err := range letters.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return nil, err
			}
			if i := slices.IndexFunc(owners, func(o *owner) bool { return o.owns(l) }); i >= 0 && !seen[l.ID] {
				seen[l.ID] = true
				owners[i].add(l)
			}
		}
	}
	return owners, nil
}

// narrow returns filters that the table's indexes serve, and that together choose all that the consumer owns.
func (o *owner) narrow(f dlq.Filter) (all []dlq.Filter) {
	for _, name := range o.Names {
		f.Consumer = name
		all = append(all, f)
	}

	f.Consumer = ""
	f.Queue = wire.ParseQueueID(o.Queue).Name
	return append(all, f)
}

func (o *owner) owns(l *dlq.Letter) bool {
	switch {
	case l.Consumer != "":
		return slices.Contains(o.Names, l.Consumer)
	case l.VirtualHost != "":
		return wire.QueueOn(l.VirtualHost, l.Queue) == wire.ParseQueueID(o.Queue)
	}
	return l.Queue != "" && l.Queue == o.Queue
}

// add notes a letter. Older releases record no rules: they name the place in the reason of each letter that they make,
// and for the other letters the default headers are all there is.
func (o *owner) add(l *dlq.Letter) {
	if o.Recorded || o.Ordered && l.Reason != dlq.Failed {
		o.unread = append(o.unread, l)
	} else if group, number, ok := wire.ParsePlace(l.Error); ok {
		o.place(l, group, number)
	}
}

func (o *owner) place(l *dlq.Letter, group string, number int64) {
	o.found = append(o.found, Missing{Letter: l.ID, State: l.State, Consumer: o.Names[0], Group: group, Number: number})
}

// notPassed returns the letters whose numbers are not done.
func (o *owner) notPassed(ctx context.Context, store *order.Store, letters *dlq.Letters) ([]Missing, error) {
	err := private.Of(letters).ReadMessages(ctx, o.unread, func(l *dlq.Letter, m inbox.Message) {
		if p, ok := o.Rules.Place(m); ok {
			o.place(l, p.Group, p.Number)
		}
	})
	if err != nil {
		return nil, err
	}

	groups := make([]string, len(o.found))
	for i, m := range o.found {
		groups[i] = m.Group
	}
	done, err := private.Of(store).LastDone(ctx, o.Names[0], groups)
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(o.found, func(m Missing) bool {
		last, begun := done[m.Group]
		return begun && m.Number <= last
	}), nil
}

// Skip is the store's Skip for operators. It refuses while the number is an open dead letter in the store's database.
func Skip(ctx context.Context, store *order.Store, consumer, group string, number int64, n inbox.Note) error {
	if err := checkLetters(ctx, store, consumer, group, number); err != nil {
		return fmt.Errorf("skip number %d of group %q: %w", number, group, err)
	}

	return private.Of(store).Skip(ctx, consumer, group, number, n)
}

// Start is the store's Start for operators. It never moves past an open dead letter in the store's database.
func Start(ctx context.Context, store *order.Store, consumer, group string, number int64, n inbox.Note) error {
	if err := checkLetters(ctx, store, consumer, group, number-1); err != nil {
		return fmt.Errorf("start group %q at %d: %w", group, number, err)
	}

	return private.Of(store).Start(ctx, consumer, group, number, n)
}

// checkLetters refuses to give up the numbers up to last if one of them is an open dead letter.
func checkLetters(ctx context.Context, store *order.Store, consumer, group string, last int64) error {
	letters, err := dlq.Open(ctx, private.Of(store).Pool(), dlq.Config{
		AllowLossOnCrash: true, AllowReadOnly: true, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		if !errors.Is(err, sqldb.ErrNoLettersTable) { // this user need not have access to it
			secret.Logger(nil).WarnContext(ctx, "a number is given up without a look at the dead letters",
				"consumer", consumer, "err", err)
		}
		return nil
	}

	open, err := MissingLetters(ctx, store, letters, consumer, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}})
	for _, m := range open {
		if m.Group == wire.StoredForms(group)[0] && m.Number <= last {
			return fmt.Errorf("%w: number %d is dead letter %d: redrive it, or discard it first", orderview.ErrRefused, m.Number, m.Letter)
		}
	}
	return err
}
