package order

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// predecessorWait limits the wait for a predecessor in this process. Waiting is cheaper than holding.
	predecessorWait = 100 * time.Millisecond
	// followLimit is how long one delivery runs held messages.
	followLimit = 5 * time.Second
	// maxNumber has no successor.
	maxNumber = math.MaxInt64
)

// consumer is an ordered consumer in one process.
type consumer struct {
	*Store
	settle.Ordered
	rules

	config   Config
	first    int64        // the number that a new group waits for
	count    atomic.Int64 // of held messages, as far as this process knows
	lastHeld atomic.Int64 // when this process last held one, in Unix nanoseconds

	serializable atomic.Bool // a transaction of the consumer had that level
	warned       once.Set[string]

	mu     sync.Mutex
	active map[string][]*turn // by group
	named  map[counter]bool   // see noteCounter
}

// Settle implements settle.Sequencer.
func (c *consumer) Settle(ctx context.Context, m settle.Holdable) {
	t := c.turnOf(m)
	if t == nil {
		if c.warned.First("ungrouped") {
			c.Logger.WarnContext(ctx, "messages without group and number are not ordered: check the producer and the rules",
				"consumer", c.Consumer, "group", c.group.String(), "number", c.number.String())
		}
		m.SettleInTurn(nil)
		return
	}
	t.noteCounter(ctx)
	if !t.settle() || !t.follow || c.config.ViaQueue {
		return
	}

	// The rest is only for speed: the sweep finds what is left.
	for end := time.Now().Add(followLimit); t != nil && t.follow && ctx.Err() == nil && time.Now().Before(end); {
		var err error
		if t, err = c.runHeld(ctx, m, t.key); err != nil {
			c.Logger.DebugContext(ctx, "a held message is left to the sweep", "consumer", c.Consumer, "err", err)
		}
	}
}

// turnOf reads group and number. It returns nil for a message that is not ordered.
func (c *consumer) turnOf(m settle.Holdable) *turn {
	group, groupErr := inbox.ReadKey(c.group, m)
	number, numberErr := inbox.ReadKey(c.number, m)
	unreadable := cmp.Or(onlyUnreadable(groupErr), onlyUnreadable(numberErr))
	if groupErr != nil && numberErr != nil && group.Warning == "" && unreadable == nil {
		return nil
	}

	n, ok := numbering.Parse(number.Key)
	t := &turn{consumer: c, message: m, key: inbox.StoredKey(group.Key), n: n, settled: make(chan struct{})}
	t.counter = c.counterOf(t.header)
	switch {
	case groupErr != nil:
		t.invalid = fmt.Errorf("%w: its group is missing or unreadable: send it as %s", settle.ErrUnordered, c.group)
	case numberErr != nil:
		t.invalid = fmt.Errorf("%w: its number in group %q is missing or unreadable: send it as %s",
			settle.ErrUnordered, t.key, c.number)
	case !ok:
		t.invalid = fmt.Errorf("%w: its number in group %q is %.40q: send a whole number from %d as %s",
			settle.ErrUnordered, t.key, number.Key, c.first, c.number)
	case n < c.first:
		t.zero, t.invalid = true, fmt.Errorf("%w: its number in group %q is 0: set FromZero in order.Config, or count from 1",
			settle.ErrUnordered, t.key)
	}
	if unreadable != nil {
		t.invalid = fmt.Errorf("%w (%s)", t.invalid, letter.WhyUnreadable(unreadable))
	}
	if groupErr != nil || numberErr != nil {
		t.invalid = identity.ExplainFraming(t.invalid, m.Body())
	}
	return t
}

// onlyUnreadable returns nil unless a rule has failed for a value that is there, such as a misspelt one.
func onlyUnreadable(err error) error {
	if errors.Is(err, inbox.ErrUnreadable) {
		return err
	}
	return nil
}

func (t *turn) header(name string) string { return numbering.Headers(t.message)(name) }

// nextHeld returns the held message of a group whose turn has come. Its ID is 0 if there is none, or a copy of the database
// withholds it.
func (c *consumer) nextHeld(ctx context.Context, group string) (row heldRow, err error) {
	key, name := sqldb.UTF8(group), sqldb.UTF8(c.Consumer)
	err = c.Recovery.CopyWatch().Take(ctx, func(state environment.State) error {
		row = heldRow{group: group}
		guard := state.Guard(environment.Held)
		return c.db.Poll(ctx, func(q *sqldb.Tx) {
			q.One([]any{&row.id, &row.number, &row.raw, guard.Check()},
				"SELECT id, number, message, "+guard.Column()+" FROM "+c.held+whereGroup+
					" AND number = (SELECT done + 1 FROM "+c.groups+whereGroup+") AND id > ? LIMIT 1", name, key, name, key, state.LastHeld)
		})
	})

	return row, err
}

// runHeld settles the held message of a group whose turn has come. It returns nil if there is none.
func (c *consumer) runHeld(ctx context.Context, carrier settle.Holdable, group string) (*turn, error) {
	row, err := c.nextHeld(ctx, group)
	if err != nil || row.id == 0 {
		return nil, err
	}

	held, err := decode(row.raw)
	if err != nil {
		return nil, err
	}
	if held.Duplicate {
		return c.pass(ctx, row, held)
	}
	m, err := carrier.Revive(held)
	if err != nil {
		return nil, err
	}

	t := c.turnOf(m)
	if t == nil || t.key != group { // the rules have changed
		return nil, nil
	}
	if t.row = row.id; !t.settle() || t.stored {
		return nil, nil
	}
	if t.advanced {
		return t, nil
	}
	return nil, c.remove(ctx, []int64{row.id})
}

// heldRow is a held message as it is stored.
type heldRow struct {
	id, number int64
	group      string
	raw        []byte
}

// pass uses up the number of a held duplicate. It does not ask the inbox again, whose claim may be purged by now.
func (c *consumer) pass(ctx context.Context, row heldRow, held letter.Held) (*turn, error) {
	t := &turn{consumer: c, key: row.group, n: row.number, row: row.id, counter: c.counterOf(held.Header)}
	switch err := t.useUp(ctx); {
	case err != nil || t.timing == early:
		return nil, err
	case t.timing == next:
		return t, nil
	}
	return nil, c.remove(ctx, []int64{row.id})
}

// settle settles the message. Meanwhile, its successors in this process can wait for it.
func (t *turn) settle() (acknowledged bool) {
	t.mu.Lock()
	if t.active == nil {
		t.active = make(map[string][]*turn)
	}
	for _, other := range t.active[t.key] {
		switch other.n {
		case t.n - 1:
			t.before = other
		case t.n + 1:
			other.before = t
		}
	}
	t.active[t.key] = append(t.active[t.key], t)
	t.mu.Unlock()

	defer t.leave()
	t.giveWay()
	return t.message.SettleInTurn(t)
}

// leave ends the wait of successors. If one was held instead, the later of the two to leave runs it: the statements of
// neither may have seen the other.
func (t *turn) leave() {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.active[t.key] = slices.DeleteFunc(t.active[t.key], func(other *turn) bool { return other == t })
	if len(t.active[t.key]) == 0 {
		delete(t.active, t.key)
	}

	t.follow = t.follow || t.advanced && t.overtaken
	if before := t.before; before != nil && t.stored {
		before.overtaken = true
		t.follow = t.follow || !slices.Contains(t.active[t.key], before) && before.advanced
	}
	t.before = nil // or a busy group would keep all its messages
	close(t.settled)
}

// giveWay lets a predecessor enter first that this process has received at the same moment. Go runs the newest goroutine
// first, and overtaking a predecessor costs a transaction.
func (t *turn) giveWay() {
	if t.row == 0 && t.n > t.first && t.predecessor() == nil {
		runtime.Gosched()
	}
}

// predecessor returns the previous number of the group if it is in this process, or nil.
func (t *turn) predecessor() *turn {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.before
}

// awaitPredecessor reports whether the previous number was running in this process, and is done now.
func (t *turn) awaitPredecessor() bool {
	before := t.predecessor()
	if before == nil || t.waited {
		return false
	}

	t.waited = true
	select {
	case <-before.settled:
		return before.advanced
	case <-time.After(predecessorWait):
		return false
	}
}
