package databases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Store is an outbox or a call ledger in its database.
type Store[T any] struct {
	Inbox

	Table T
	Label string // its name if there are several, for ids
}

// Stores are all of one kind, each once.
type Stores[T any] struct {
	All     []Store[T]
	Aliases map[string]string
	Unread  []system.Unknown
	OfDB    bool   // the first is that of the flag --db
	Place   string // where they were looked for
}

// StoreKind says how to open them.
type StoreKind[T any] struct {
	Part    system.Part
	Table   string
	NoTable error
	Open    func(context.Context, Inbox) (T, error)
}

// StoreSources returns the databases that can have an outbox or calls: those of the inboxes, because handlers write to
// both in one transaction, after that of the flag --db. Its variable counts only for a service without an inbox.
func StoreSources(a *invocation.App) (all []Inbox, err error) {
	given, err := a.GivenInboxes()
	if err != nil {
		return nil, err
	}
	if a.Flags.DB != "" || a.HasDB() && len(given) == 0 {
		o, err := SharedSource(a)
		if o.Name = a.SharedName; err != nil || len(given) == 0 {
			return []Inbox{o}, err
		}
		all = append(all, o)
	}

	inboxes, err := Sources(a)

	return append(all, inboxes...), err
}

// StoreSource is the only one of StoreSources, or that of --db.
func StoreSource(a *invocation.App) (Inbox, error) {
	all, err := StoreSources(a)
	switch {
	case err != nil:
		return Inbox{}, err
	case len(all) > 1 && a.Flags.DB == "":
		return Inbox{}, exit.Usagef("there are several inboxes: choose the one whose service sends the messages with --in NAME")
	}

	return all[0], nil
}

// OpenStores fails with k.NoTable if no database has one.
func OpenStores[T any](ctx context.Context, a *invocation.App, k StoreKind[T]) (s Stores[T], err error) {
	sources, err := StoreSources(a)
	if err != nil {
		return s, err
	}
	s.Aliases, s.Place = make(map[string]string), "the given databases"
	if len(sources) == 1 {
		s.Place = sources[0].Source.String()
	}

	names := make(map[string]string) // by tableID
	for i, o := range sources {
		err := Connect(ctx, a, &o, false)
		if err == nil && len(sources) > 1 {
			id := tableID(ctx, a, o, k.Table)
			if s.Aliases[o.Name] = names[id]; names[id] != "" {
				continue
			}
			names[id] = o.Name
		}

		var table T
		if err == nil {
			limited, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
			table, err = k.Open(limited, o)
			cancel()
		}
		switch {
		case err == nil:
			s.All, s.OfDB = append(s.All, Store[T]{Inbox: o, Table: table}), s.OfDB || i == 0 && a.Flags.DB != ""
		case errors.Is(err, k.NoTable):
		case len(sources) == 1:
			return s, o.Source.Explain(err)
		default:
			s.Unread = append(s.Unread, system.Unknown{Kind: k.Part, Name: o.Name, Err: o.Source.Explain(err)})
		}
	}

	if len(s.All)+len(s.Unread) == 0 {
		return s, k.NoTable
	}
	for i := range s.All {
		if len(s.All)+len(s.Unread) > 1 {
			s.All[i].Label = s.All[i].Name
		}
	}

	return s, nil
}

// ToChange returns those that a change without ids covers. The flag --db chooses its own.
func (s Stores[T]) ToChange(a *invocation.App) ([]Store[T], error) {
	switch {
	case s.OfDB && len(s.All)+len(s.Unread) > 1:
		a.Stderr.Linef("sekali: this covers only the database of --db: for those of the inboxes, leave it out")
		return s.All[:1], nil
	case len(s.Unread) > 0:
		return nil, exit.Failf("nothing was done: %w; to work with another inbox, choose it with --in NAME", s.Unread[0])
	}

	return s.All, nil
}

// Locate finds the row with an id. A plain id must be in only one store, or in that of the flag --db. The store is nil
// if there is no such row.
func Locate[T, R any](s Stores[T], r usage.Ref, get func(*Store[T]) (R, bool, error)) (in *Store[T], row R, err error) {
	var refs []string
	name := cmp.Or(s.Aliases[r.In], r.In)
	for i := range s.All {
		o := &s.All[i]
		if name != "" && name != o.Name {
			continue
		}

		found, ok, err := get(o)
		if err != nil || ok && (name != "" || i == 0 && s.OfDB) {
			return o, found, o.Source.Explain(err)
		}
		if ok {
			in, row, refs = o, found, append(refs, system.Ref(o.Name, r.ID))
		}
	}

	at := slices.IndexFunc(s.Unread, func(u system.Unknown) bool { return name == "" || u.Name == name })
	switch {
	case len(refs) > 1:
		return nil, row, exit.Usagef("several databases have the id %d: say which is meant, as in %s", r.ID, strings.Join(refs, " or "))
	case at >= 0:
		return nil, row, fmt.Errorf("%w; it may have the id %d: name another as in NAME:%[2]d", s.Unread[at], r.ID)
	}

	return in, row, nil
}

// Stored is a row with its store.
type Stored[T, R any] struct {
	In  *Store[T]
	Row R
}

// Merged yields the rows of all stores, the oldest first. It adds those that fail to s.unread.
func Merged[T, R any](s *Stores[T], rows func(*Store[T]) iter.Seq2[R, error], at func(R) time.Time) iter.Seq[Stored[T, R]] {
	type head struct {
		Stored[T, R]

		next func() (R, error, bool)
	}

	return func(yield func(Stored[T, R]) bool) {
		var heads []head
		advance := func(h head) {
			row, err, ok := h.next()
			if h.Row = row; err != nil {
				s.Unread = append(s.Unread, system.Unknown{Kind: system.PartDatabase, Name: h.In.Name, Err: h.In.Source.Explain(err)})
			} else if ok {
				heads = append(heads, h)
			}
		}
		for i := range s.All {
			next, stop := iter.Pull2(rows(&s.All[i]))
			defer stop()
			advance(head{Stored[T, R]{In: &s.All[i]}, next})
		}

		for len(heads) > 0 {
			slices.SortStableFunc(heads, func(x, y head) int { return at(x.Row).Compare(at(y.Row)) })
			h := heads[0]
			if heads = heads[1:]; !yield(h.Stored) {
				return
			}
			advance(h)
		}
	}
}

// Lacking ends a command that has read what it could.
func (s Stores[T]) Lacking(a *invocation.App) error {
	if WarnUnknown(a, s.Unread); len(s.Unread) > 0 {
		return ErrIncomplete
	}

	return nil
}

// StoreRef names a call or a message of an outbox for a suggested command.
func StoreRef(a *invocation.App, database string, id int64) string {
	if sources, _ := StoreSources(a); len(sources) < 2 {
		database = ""
	}

	return system.Ref(database, id)
}
