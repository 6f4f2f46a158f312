package order

import (
	"database/sql"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// position is a numbering.Position with the rows that it was read from.
type position struct {
	numbering.Position

	begun bool
	was   counter
	notes []string // the keys of the facts that a move makes obsolete
}

// positions reads a page of groups. lock ends the statement that reads their own rows.
func (s *Store) positions(q *sqldb.Tx, consumer string, groups []string, lock string) []position {
	type row struct{ done, idle int64 }
	rows := make(map[string]row, 2*len(groups))
	read := func(scan func(...any)) {
		var key string
		var r row
		scan(&key, &r.done, &r.idle)
		rows[key] = r
	}

	facts := make([]string, 0, 3*len(groups))
	for _, group := range groups {
		facts = append(facts, numbering.CounterKey(group), numbering.FailedKey(group), numbering.FormerKey(group))
	}
	eachOf(q, read, "done, "+q.Now()+" - "+q.Time("sweep_at")+" FROM "+s.groups, consumer, groups, lock)
	eachOf(q, read, "done, 0 FROM "+s.groups, consumer, facts, "")
	first := s.firstNumber(q, consumer)

	all := make([]position, len(groups))
	for i, group := range groups {
		p := position{Position: numbering.Position{Group: group, Next: first, Idle: maxNumber}, was: counter(rows[facts[3*i]].done)}
		if own, begun := rows[group]; begun {
			p.begun, p.Next, p.Idle = true, own.done+1, time.Duration(own.idle)*time.Microsecond+followGrace
		}
		p.Stopped, p.Counter = p.was == stopped, max(int64(p.was), 0)

		if failed, noted := rows[facts[3*i+1]]; noted {
			p.Failed, p.notes = failed.done == p.Next, append(p.notes, facts[3*i+1])
		}
		if former, noted := rows[facts[3*i+2]]; noted {
			if p.notes = append(p.notes, facts[3*i+2]); p.Stopped {
				p.Counter = former.done
			}
		}
		all[i] = p
	}
	return all
}

func (s *Store) firstNumber(q *sqldb.Tx, consumer string) (first int64) {
	q.One([]any{&first}, "SELECT coalesce("+s.selectDone()+", 1)", consumer, numbering.FirstKey)
	return first
}

// eachOf reads group_key and more columns of the rows that have one of the keys. A table that was just restored has no
// statistics, and PostgreSQL would read all rows of the consumer for a list of keys.
func eachOf(q *sqldb.Tx, row func(scan func(...any)), columnsFrom, consumer string, keys []string, lock string) {
	if q.Dialect != sqldb.Postgres {
		q.Each(row, "SELECT group_key, "+columnsFrom+" WHERE consumer = ? AND group_key IN ?"+lock, consumer, keys)
		return
	}

	//nolint:unqueryvet // the columns are named inside; no stored group has a line break
	q.Each(row, "SELECT r.* FROM unnest(string_to_array(?, chr(10))) AS k, LATERAL (SELECT group_key, "+columnsFrom+
		" WHERE consumer = ? AND group_key = k OFFSET 0"+lock+") AS r", strings.Join(keys, "\n"), consumer)
}

// locked is a position that no handler can move.
type locked struct {
	position

	lowest sql.NullInt64 // of its held numbers that are not done
}

func (s *Store) lock(q *sqldb.Tx, consumer string, groups []string) []locked {
	all, byName := make([]locked, len(groups)), make(map[string]*locked, len(groups))
	for i, p := range s.positions(q, consumer, groups, " FOR UPDATE") {
		all[i].position, byName[p.Group] = p, &all[i]
	}

	eachOf(q, func(scan func(...any)) {
		var group string
		var n int64
		scan(&group, &n)
		if at := byName[group]; at != nil && n >= at.Next && (!at.lowest.Valid || n < at.lowest.Int64) {
			at.lowest = sql.NullInt64{Int64: n, Valid: true}
		}
	}, "number FROM "+s.held, consumer, groups, "")
	return all
}
