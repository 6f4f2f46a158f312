package joining

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A result is what a program did on a joining pool.
type result struct {
	seen      map[int]string // by step, in the last attempt
	order     []int          // the steps in the order in which they returned
	errs      []error        // by message
	claims    int
	tables    string
	leftovers string
}

// blockedAfter is when the next actor gets its turn although a step has not returned. It can change the schedule, but
// the oracle accepts every schedule.
const blockedAfter = 15 * time.Millisecond

// A gate lets an actor take one step for each turn.
type gate struct {
	turns chan struct{} // closed when the schedule is over
	done  chan struct{} // one for each turn that was taken
}

// runJoined runs a program in handlers.
func (tg *target) runJoined(p program) result {
	j := tg.join(p)
	if j.pool.sql != nil && sqldb.HandOnForced(j.pool.sql) {
		tg.handOn(j)
	}
	tg.ofInbox.reset()
	turns := p.schedule()
	gates := make([]gate, len(p.actors))
	for i := range gates {
		gates[i] = gate{make(chan struct{}, len(turns)), make(chan struct{}, len(turns))}
	}

	var mu sync.Mutex
	r := result{seen: map[int]string{}, errs: []error{nil}}
	act := func(ctx context.Context, i int) error {
		a := newActor(ctx, j.db, sqlHandle{tg.ofInbox.admin})
		for _, s := range p.actors[i] {
			_, scheduled := <-gates[i].turns
			seen := a.do(s)
			mu.Lock()
			r.order = append(r.order, s.id)
			r.seen[s.id] = seen
			mu.Unlock()
			if scheduled {
				gates[i].done <- struct{}{}
			}
		}
		return a.err
	}

	var messages sync.WaitGroup
	if p.messages {
		r.errs = make([]error, len(p.actors))
	}
	for m := range r.errs {
		tg.keys++
		key := fmt.Sprint(tg.keys)
		messages.Go(func() {
			r.errs[m] = j.handle(key, p, func(ctx context.Context) error {
				if p.messages || len(p.actors) == 1 {
					return act(ctx, m)
				}
				var group sync.WaitGroup
				errs := make([]error, len(p.actors))
				for i := range p.actors {
					group.Go(func() { errs[i] = act(ctx, i) })
				}
				group.Wait()
				return cmp.Or(errs...)
			})
		})
	}
	if len(p.actors) > 1 {
		direct(turns, gates)
	}
	for _, g := range gates {
		close(g.turns)
	}
	messages.Wait()

	// A consumer remembers that a run was repeated at a higher level. The next program must find that out by itself.
	repeated := len(r.order) > len(turns)
	if repeated && p.level == repeatableRead && (tg.dialect == mysqlDialect || p.constructs["session lock"]) {
		j.consumer = ""
	}

	r.claims, r.tables = tg.ofInbox.tables()
	j.pool.each(func(conn handle) {
		left := must(conn.query(context.Background(), tg.dialect.leftovers()))
		r.leftovers += left
		if left != "" || p.stateful {
			tg.clean(conn)
		}
	})
	return r
}

// handOn leaves a connection for the next program. A consumer's first message hands none on.
func (tg *target) handOn(j *joined) {
	for range 2 {
		tg.keys++
		must(0, j.handle(fmt.Sprint(tg.keys), program{}, func(ctx context.Context) error {
			_, err := j.db.query(ctx, "SELECT 1")
			return err
		}))
	}
	tg.ofInbox.dirty = true
}

// direct gives the actors their turns. One that is blocked takes its missed turns when it can.
func direct(turns []int, gates []gate) {
	pending := make([]int, len(gates))
	for _, a := range turns {
		for ; len(gates[a].done) > 0; pending[a]-- {
			<-gates[a].done
		}
		gates[a].turns <- struct{}{}
		if pending[a]++; pending[a] > 1 {
			continue
		}
		select {
		case <-gates[a].done:
			pending[a]--
		case <-time.After(blockedAfter):
		}
	}
}

// handle repeats transient failures, as the middleware does. Only another message can make one go away.
func (j *joined) handle(key string, p program, handler func(ctx context.Context) error) (err error) {
	attempts := 2
	if p.messages {
		attempts = 20
	}
	for attempt := range attempts {
		var outcome inbox.Outcome
		outcome, err = j.box.Do(context.Background(), inbox.Claim{Consumer: j.consumer, Key: key}, handler)
		if outcome != inbox.Later && inbox.ClassOf(err) != driver.Transient {
			break
		}
		time.Sleep(time.Duration(attempt) * 5 * time.Millisecond) // the backoff
	}
	return err
}
