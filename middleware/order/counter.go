package order

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// counter says where numbers come from. Numbers of two counters cannot be compared, so a group has only one.
// A positive value is the hash of its name.
type counter int64

const (
	// unnamed is the counter of a message that names none, and of a group that has applied only such messages.
	unnamed counter = 0
	// stopped is the counter of a group whose order is in doubt. Its messages are dead letters until an operator starts it.
	stopped counter = -1
	// moved is unnamed for a group that an operator has moved. Its late messages are expected.
	moved counter = -2
)

// counterOf returns the counter of a message.
func (c *consumer) counterOf(header func(name string) string) counter {
	if !numbering.Counted(c.number) { // it says nothing about other numbers
		return unnamed
	}
	return counter(numbering.Hash(numbering.NameOf(header)))
}

// excludes reports whether a group with this counter cannot take a message of another. If the group's counter has no
// name, a number that is used already shows the difference.
func (c counter) excludes(other counter, at timing) bool {
	return other != unnamed && (c > 0 && c != other || c == unnamed && at == late)
}

// bind makes the counter of the message that of its group.
func (t *turn) bind(q *inboxTx, was counter) {
	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(numbering.CounterKey(t.key))
	switch {
	case t.counter == unnamed:
	case was == unnamed:
		q.Exec(t.insertNew(groupsTable, "?, ?, ?, now()"), name, key, int64(t.counter))
	case was == moved:
		q.Exec("UPDATE "+t.groups+" SET done = ?"+whereGroup+" AND done = ?", int64(t.counter), name, key, int64(moved))
	}
}

// stop stops the group, unless an operator has moved it and no counter has taken over since.
func (t *turn) stop(q *inboxTx) {
	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(numbering.CounterKey(t.key))
	q.Exec(t.insertNew(groupsTable, "?, ?, ?, now()"), name, key, int64(stopped))
	q.Exec("UPDATE "+t.groups+" SET done = ?"+whereGroup+" AND done <> ?", int64(stopped), name, key, int64(moved))
	if t.was > 0 {
		q.Exec(t.insertNew(groupsTable, "?, ?, ?, now()"), name, sqldb.UTF8(numbering.FormerKey(t.key)), int64(t.was))
	}
}

// refusal says why the message has no place in its group, or returns nil.
func (t *turn) refusal() error {
	var why string
	switch t.timing {
	case late:
		why = "was used or skipped already: discard it, or publish it with a new number " +
			"(topics that share a queue need one " + StreamHeader + "). " +
			"If the producer's database was restored, run sekali order advance"
	case foreign:
		why = fmt.Sprintf("is from the counter %q, and its earlier numbers from another one, so the group is stopped: "+
			"give the topics of one consumer one %s (Topic.Stream), and resume the group with sekali order start",
			t.header(CounterHeader), StreamHeader)
	case halted:
		why = "cannot run, because the group is stopped: see its first dead letter, and resume it with sekali order start"
	case unchecked, early, next, belowFirst, unread:
		return nil
	}
	return fmt.Errorf("%w: number %d of group %q %s", settle.ErrUnordered, t.n, t.key, why)
}

// awaitZero keeps a group from going on without a 0 that was refused. It adds to refused what became of the group.
func (t *turn) awaitZero(ctx context.Context, refused error) error {
	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key)
	var done int64
	err := t.alone(ctx, func(q *inboxTx) {
		q.Exec(t.insertNew(groupsTable, "?, ?, -1, now()"), name, key)
		q.One([]any{&done, (*int64)(&t.was)}, "SELECT "+t.selectDone()+", coalesce("+t.selectDone()+", 0)",
			name, key, name, sqldb.UTF8(numbering.CounterKey(t.key)))
		if done > 0 {
			t.stop(q)
		}
	})

	switch {
	case err != nil:
		return err
	case done < 0:
		return fmt.Errorf("%w; the group waits until you redrive or skip it", refused)
	case done > 0 && t.was != moved:
		return fmt.Errorf("%w; numbers up to %d have taken effect before it, so the group is stopped: "+
			"repair that, and resume the group at %d with sekali order start", refused, done, done+1)
	}
	return refused
}
