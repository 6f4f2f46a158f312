package order

import (
	"cmp"
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxNamed limits the counters of which a process remembers that it has recorded their names.
const maxNamed = 10_000

// selectDone is a subquery for the value of a row. Its arguments are the consumer and the key.
func (s *Store) selectDone() string { return "(SELECT done FROM " + s.groups + whereGroup + ")" }

// put sets the value of a row, and locks it.
func (s *Store) put(q *sqldb.Tx, consumer, key string, value int64) {
	q.Exec(s.insertNew(groupsTable, "?, ?, ?, now()"), consumer, key, value)
	q.Exec("UPDATE "+s.groups+" SET done = ?, sweep_at = now()"+whereGroup, value, consumer, key)
}

// rules read the place of a message.
type rules struct{ group, number inbox.Key }

func (c Config) rules() (rules, error) {
	group, groupErr := inbox.ParseKey(cmp.Or(c.Group, "header:"+GroupHeader))
	number, numberErr := inbox.ParseKey(cmp.Or(c.Number, "header:"+NumberHeader))
	return rules{group, number}, errors.Join(wrap("Group", groupErr), wrap("Number", numberErr))
}

// record stores how the consumer reads and counts numbers, for operators' tools.
func (c *consumer) record(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()

	current := numbering.Rules{Group: c.group.String(), Number: c.number.String()}
	return c.db.Write(ctx, func(q *sqldb.Tx) error {
		c.put(q, c.Consumer, numbering.FirstKey, c.first) // its lock keeps other instances from the pieces
		before, known := c.recorded(q, c.Consumer)
		if known && before.Group == c.group.String() && before.Number == c.number.String() {
			return nil
		}

		from, to := numbering.RulesPrefix.Range()
		q.Exec("DELETE FROM "+c.groups+whereKeys, c.Consumer, from, to)
		for _, key := range current.Keys() {
			c.put(q, c.Consumer, key, 0)
		}
		return nil
	})
}

const whereKeys = " WHERE consumer = ? AND group_key >= ? AND group_key < ?"

// recorded returns Group and Number of a consumer. They are not known if only older releases have run it.
func (s *Store) recorded(q *sqldb.Tx, consumer string) (c Config, known bool) {
	from, to := numbering.RulesPrefix.Range()
	keys := sqldb.Column[string](q, "SELECT group_key FROM "+s.groups+whereKeys+" ORDER BY group_key", consumer, from, to)

	stored, known := numbering.ParseRules(keys)
	return Config{Group: stored.Group, Number: stored.Number}, known
}

// noteCounter records the name of a counter whose producer has KeepSent: after a restore, it may have forgotten the stream.
func (t *turn) noteCounter(ctx context.Context) {
	if t.counter == unnamed || t.header(wire.HeaderFirstTime) == "" {
		return
	}

	t.mu.Lock()
	known := t.named[t.counter]
	if t.named == nil || len(t.named) > maxNamed {
		t.named = make(map[counter]bool)
	}
	t.named[t.counter] = true
	t.mu.Unlock()
	if known {
		return
	}

	err := t.alone(ctx, func(q *inboxTx) {
		for _, key := range numbering.CounterNameKeys(int64(t.counter), t.header(CounterHeader)) {
			q.Exec(t.insertNew(groupsTable, "?, ?, ?, now()"), sqldb.UTF8(t.Consumer), sqldb.UTF8(key), int64(t.counter))
		}
	})
	if err != nil { // the next message tries again
		t.mu.Lock()
		delete(t.named, t.counter)
		t.mu.Unlock()
	}
}

// counterNames returns what noteCounter has recorded.
func (s *Store) counterNames(q *sqldb.Tx, consumer string) (names []string) {
	byHash := make(map[int64][]string)
	from, to := numbering.NamesPrefix.Range()
	q.Each(func(scan func(...any)) {
		var key string
		var hash int64
		scan(&key, &hash)
		byHash[hash] = append(byHash[hash], key)
	}, "SELECT group_key, done FROM "+s.groups+whereKeys+" ORDER BY group_key", consumer, from, to)

	for _, keys := range byHash {
		if name, ok := numbering.ParseCounterName(keys); ok {
			names = append(names, name)
		}
	}
	return names
}
