package ops

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
)

// OwnTable is the table of dead letters in a service's database. It knows only that service's inbox.
type OwnTable struct {
	*dlq.Letters

	// Database is the first of those that have this table.
	Database string
}

// OwnLetters is the Unknown.What of a database's table of dead letters.
func OwnLetters(database string) string { return LettersTable + " of " + database }

// Share is what one table has of a queue's dead letters.
type Share struct {
	dlq.Status `json:"-"`

	// In names the database of an OwnTable, and is empty for System.Letters.
	In      string `json:"in,omitempty"`
	Count   int64  `json:"letters"`
	Example int64  `json:"example"`
}

// Shares returns the tables that have letters of the queue.
func (q Queue) Shares() []Share {
	if len(q.Tables) > 0 || q.Letters == 0 {
		return q.Tables
	}

	return []Share{{q.Status, "", q.Letters, q.Top.Example}}
}

// everyTable returns Letters, if any, and then Own.
func (s *System) everyTable() []OwnTable {
	if s.Letters == nil {
		return s.Own
	}

	return append([]OwnTable{{Letters: s.Letters}}, s.Own...)
}

func (t OwnTable) unknown(err error) Unknown {
	if t.Database == "" {
		return Unknown{LettersTable, err}
	}

	return Unknown{OwnLetters(t.Database), err}
}

// In returns the system as a command sees it that has only the own table of a database. Without one, it is s.
func (s *System) In(database string) *System {
	i := slices.IndexFunc(s.Own, func(t OwnTable) bool { return t.Database == database })
	if i < 0 {
		return s
	}

	one := *s
	one.Letters, one.Own = s.Own[i].Letters, nil
	one.Databases = slices.DeleteFunc(slices.Clone(s.Databases), func(d Database) bool { return d.Name != database })

	return &one
}

// addOwn adds the letters of the own tables to queues. The broker can be nil.
func (s *System) addOwn(ctx context.Context, queues []Queue, b dlq.Broker) (_ []Queue, unknown []Unknown) {
	for _, t := range s.Own {
		all, err := t.Status(ctx, b)
		if u, ok := errors.AsType[Unknown](err); ok {
			unknown, b = append(unknown, u), nil
			all, err = t.Status(ctx, nil)
		}
		if err != nil {
			unknown = append(unknown, t.unknown(err))
			continue
		}

		for _, own := range s.named(all) {
			i := slices.IndexFunc(queues, func(q Queue) bool {
				return q.Queue == own.Queue && (own.Consumer == "" || q.Inbox == own.Inbox && q.Consumer == own.Consumer)
			})
			if i < 0 {
				i, queues = len(queues), append(queues, own)
				queues[i].Letters, queues[i].Parked, queues[i].Top, queues[i].Kinds = 0, 0, nil, nil
			}
			queues[i].add(t.Database, own.Status)
		}
		slices.SortStableFunc(queues, func(x, y Queue) int { return cmp.Compare(x.Queue, y.Queue) })
	}

	return queues, unknown
}

func (q *Queue) add(database string, own dlq.Status) {
	if q.Broker != nil && own.Broker != nil && len(own.Broker.DeadIn) > len(q.Broker.DeadIn) {
		q.Broker = own.Broker // its letters name further dead letter queues
	}
	if own.Letters == 0 {
		return
	}

	q.Tables = append(q.Shares(), Share{own, database, own.Letters, own.Top.Example})
	q.Letters, q.Parked, q.Kinds = q.Letters+own.Letters, q.Parked+own.Parked, slices.Concat(q.Kinds, own.Kinds)
	if q.Top == nil || own.Top.Count > q.Top.Count {
		q.Top = own.Top
	}
	if q.DyingSince.IsZero() || own.DyingSince.Before(q.DyingSince) {
		q.DyingSince = own.DyingSince
	}
	if own.LastDeath.After(q.LastDeath) {
		q.LastDeath = own.LastDeath
	}
}
