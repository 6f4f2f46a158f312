package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/system"
)

// store is an outbox or a call ledger in its database.
type store[T any] struct {
	openInbox

	table T
	label string // its name if there are several, for ids
}

// stores are all of one kind, each once.
type stores[T any] struct {
	all     []store[T]
	aliases map[string]string
	unread  []system.Unknown
	ofDB    bool   // the first is that of the flag --db
	place   string // where they were looked for
}

// storeKind says how to open them.
type storeKind[T any] struct {
	part    system.Part
	table   string
	noTable error
	open    func(context.Context, openInbox) (T, error)
}

// storeSources returns the databases that can have an outbox or calls: those of the inboxes, because handlers write to
// both in one transaction, after that of the flag --db. Its variable counts only for a service without an inbox.
func (a *app) storeSources() (all []openInbox, err error) {
	given, err := a.givenInboxes()
	if err != nil {
		return nil, err
	}
	if a.flags.db != "" || a.hasDB() && len(given) == 0 {
		o, err := a.sharedSource()
		if o.name = a.sharedName; err != nil || len(given) == 0 {
			return []openInbox{o}, err
		}
		all = append(all, o)
	}

	inboxes, err := a.sources()

	return append(all, inboxes...), err
}

// storeSource is the only one of storeSources, or that of --db.
func (a *app) storeSource() (openInbox, error) {
	all, err := a.storeSources()
	switch {
	case err != nil:
		return openInbox{}, err
	case len(all) > 1 && a.flags.db == "":
		return openInbox{}, usagef("there are several inboxes: choose the one whose service sends the messages with --in NAME")
	}

	return all[0], nil
}

// openStores fails with k.noTable if no database has one.
func openStores[T any](ctx context.Context, a *app, k storeKind[T]) (s stores[T], err error) {
	sources, err := a.storeSources()
	if err != nil {
		return s, err
	}
	s.aliases, s.place = make(map[string]string), "the given databases"
	if len(sources) == 1 {
		s.place = sources[0].source.String()
	}

	names := make(map[string]string) // by tableID
	for i, o := range sources {
		err := a.connect(ctx, &o, false)
		if err == nil && len(sources) > 1 {
			id := a.tableID(ctx, o, k.table)
			if s.aliases[o.name] = names[id]; names[id] != "" {
				continue
			}
			names[id] = o.name
		}

		var table T
		if err == nil {
			limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
			table, err = k.open(limited, o)
			cancel()
		}
		switch {
		case err == nil:
			s.all, s.ofDB = append(s.all, store[T]{openInbox: o, table: table}), s.ofDB || i == 0 && a.flags.db != ""
		case errors.Is(err, k.noTable):
		case len(sources) == 1:
			return s, o.source.Explain(err)
		default:
			s.unread = append(s.unread, system.Unknown{Kind: k.part, Name: o.name, Err: o.source.Explain(err)})
		}
	}

	if len(s.all)+len(s.unread) == 0 {
		return s, k.noTable
	}
	for i := range s.all {
		if len(s.all)+len(s.unread) > 1 {
			s.all[i].label = s.all[i].name
		}
	}

	return s, nil
}

// toChange returns those that a change without ids covers. The flag --db chooses its own.
func (s stores[T]) toChange(a *app) ([]store[T], error) {
	switch {
	case s.ofDB && len(s.all)+len(s.unread) > 1:
		a.stderr.Linef("sekali: this covers only the database of --db: for those of the inboxes, leave it out")
		return s.all[:1], nil
	case len(s.unread) > 0:
		return nil, failf("nothing was done: %w; to work with another inbox, choose it with --in NAME", s.unread[0])
	}

	return s.all, nil
}

// locate finds the row with an id. A plain id must be in only one store, or in that of the flag --db. The store is nil
// if there is no such row.
func locate[T, R any](s stores[T], r ref, get func(*store[T]) (R, bool, error)) (in *store[T], row R, err error) {
	var refs []string
	name := cmp.Or(s.aliases[r.in], r.in)
	for i := range s.all {
		o := &s.all[i]
		if name != "" && name != o.name {
			continue
		}

		found, ok, err := get(o)
		if err != nil || ok && (name != "" || i == 0 && s.ofDB) {
			return o, found, o.source.Explain(err)
		}
		if ok {
			in, row, refs = o, found, append(refs, system.Ref(o.name, r.id))
		}
	}

	at := slices.IndexFunc(s.unread, func(u system.Unknown) bool { return name == "" || u.Name == name })
	switch {
	case len(refs) > 1:
		return nil, row, usagef("several databases have the id %d: say which is meant, as in %s", r.id, strings.Join(refs, " or "))
	case at >= 0:
		return nil, row, fmt.Errorf("%w; it may have the id %d: name another as in NAME:%[2]d", s.unread[at], r.id)
	}

	return in, row, nil
}

// stored is a row with its store.
type stored[T, R any] struct {
	in  *store[T]
	row R
}

// merged yields the rows of all stores, the oldest first. It adds those that fail to s.unread.
func merged[T, R any](s *stores[T], rows func(*store[T]) iter.Seq2[R, error], at func(R) time.Time) iter.Seq[stored[T, R]] {
	type head struct {
		stored[T, R]

		next func() (R, error, bool)
	}

	return func(yield func(stored[T, R]) bool) {
		var heads []head
		advance := func(h head) {
			row, err, ok := h.next()
			if h.row = row; err != nil {
				s.unread = append(s.unread, system.Unknown{Kind: system.PartDatabase, Name: h.in.name, Err: h.in.source.Explain(err)})
			} else if ok {
				heads = append(heads, h)
			}
		}
		for i := range s.all {
			next, stop := iter.Pull2(rows(&s.all[i]))
			defer stop()
			advance(head{stored[T, R]{in: &s.all[i]}, next})
		}

		for len(heads) > 0 {
			slices.SortStableFunc(heads, func(x, y head) int { return at(x.row).Compare(at(y.row)) })
			h := heads[0]
			if heads = heads[1:]; !yield(h.stored) {
				return
			}
			advance(h)
		}
	}
}

// lacking ends a command that has read what it could.
func (s stores[T]) lacking(a *app) error {
	if a.warnUnknown(s.unread); len(s.unread) > 0 {
		return errIncomplete
	}

	return nil
}

// storeRef names a call or a message of an outbox for a suggested command.
func (a *app) storeRef(database string, id int64) string {
	if sources, _ := a.storeSources(); len(sources) < 2 {
		database = ""
	}

	return system.Ref(database, id)
}
