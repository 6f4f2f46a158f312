package queues

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Share is what one table has of a queue's dead letters.
type Share struct {
	dlq.Status `json:"-"`

	// In names the table, if there are several.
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

// Read returns the status of each queue, with the letters of all tables.
func Read(ctx context.Context, s *system.System) (all []Queue, err error) {
	read := s.Letters.Status
	if s.Broker == nil || s.StandIn { // no letter names a queue that could be asked for
		read = private.Of(s.Letters).Queues
	}
	found, err := read(ctx, s.TimedBroker())
	if err != nil || s.Broker == nil {
		return Named(s, found), err
	}

	all, unknown := AddOwn(ctx, s, Named(s, found), s.TimedBroker())
	if len(unknown) > 0 {
		return all, unknown[0]
	}

	return all, nil
}

// AddOwn adds the letters of the own tables to queues. The broker can be nil.
func AddOwn(ctx context.Context, s *system.System, queues []Queue, b dlq.Broker) (_ []Queue, unknown []system.Unknown) {
	for i, q := range queues {
		if s.Several() && q.Letters > 0 {
			queues[i].Tables = []Share{{q.Status, cmp.Or(s.Name, system.SharedTable), q.Letters, q.Top.Example}}
		}
	}

	for _, t := range s.Own {
		all, err := t.Status(ctx, b)
		if u, ok := errors.AsType[system.Unknown](err); ok {
			unknown, b = append(unknown, u), nil
			all, err = t.Status(ctx, nil)
		}
		if err != nil {
			unknown = append(unknown, system.Unknown{Kind: system.OwnLetters, Name: t.Name, Err: err})
			continue
		}

		for _, own := range Named(s, all) {
			i := slices.IndexFunc(queues, func(q Queue) bool {
				return q.Queue == own.Queue && (own.Consumer == "" || q.Inbox == own.Inbox && q.Consumer == own.Consumer)
			})
			if i < 0 {
				i, queues = len(queues), append(queues, own)
				queues[i].Letters, queues[i].Parked, queues[i].Top, queues[i].Kinds = 0, 0, nil, nil
			}
			queues[i].add(t.Name, own.Status)
		}
		slices.SortStableFunc(queues, func(x, y Queue) int { return cmp.Compare(x.Queue, y.Queue) })
	}

	return queues, unknown
}

func (q *Queue) add(database string, own dlq.Status) {
	if q.Broker != nil && own.Broker != nil && len(own.Broker.DeadIn) > len(q.Broker.DeadIn) {
		q.Broker = own.Broker // its letters name further dead letter queues
	}
	q.MoveTo = cmp.Or(q.MoveTo, own.MoveTo)
	q.WaitingRun = cmp.Or(q.WaitingRun, own.WaitingRun)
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
	q.LastDeath = times.Later(q.LastDeath, own.LastDeath)
}
