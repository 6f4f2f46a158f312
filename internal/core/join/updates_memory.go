package join

import (
	"maps"
	"slices"
	"sync"
)

// A precaution is a lock that a run takes before it knows that it needs it.
type precaution struct {
	table string
	// read is the Shape of the statement before which the rows are locked. It is 0 for the table's turn.
	read uint64
}

// Precautions are what a run passes on to the next run of its attempt. The zero value has none.
type Precautions struct {
	locks   map[precaution]bool
	repeats int
}

func (p *Precautions) has(one precaution) bool { return p.locks[one] }

func (p *Precautions) add(one precaution) {
	if p.locks == nil {
		p.locks = map[precaution]bool{}
	}
	p.locks[one] = true
}

// These are the numbers of commits after which a handler's runs stop taking a precaution that none of them has needed.
const (
	// shortMemory is for a turn that an INSERT needs. Each such INSERT renews it.
	shortMemory = 8
	// conflictMemory is for a turn after a conflict. The turn prevents the conflicts that would renew it.
	conflictMemory = 64
	// longMemory is for row locks without which a run fails, or cannot be checked.
	longMemory = 1000
)

// handlerID tells apart the code that runs begin with. One consumer can have many message types or routes, and all calls
// of InTx have none, so the first statement counts, too.
type handlerID struct {
	origin, name   string
	firstStatement uint64
}

// lessons has the precautions of a store's handlers, each with the number of commits until it is forgotten.
type lessons struct {
	mu        sync.Mutex
	byHandler map[handlerID]map[precaution]int
}

// mostHandlers bounds the memory for a service whose statements keep changing.
const mostHandlers = 1024

// Follow comes before the handler. It takes the Precautions of the attempt's previous run, and the name of the table of
// claims.
func (j *Join) Follow(previous Precautions, claims string) {
	j.protection.precautions = previous
	j.protection.exempt = claims
}

// Precautions returns what the next run of the attempt must follow.
func (j *Join) Precautions() (next Precautions) {
	_ = j.conn.Locked(func() error {
		next = j.protection.precautions
		next.locks = maps.Clone(next.locks)
		return nil
	})
	return next
}

// takePrecautions takes the known turns of the handler before its first statement, when it holds no other lock.
func (j *Join) takePrecautions(first *Access) error {
	p := &j.protection
	if p.begun {
		return nil
	}
	p.begun = true
	p.handler = handlerID{j.tx.Origin, j.tx.Handler, first.Shape}

	known := &j.rules.lessons
	known.mu.Lock()
	for one := range known.byHandler[p.handler] {
		p.precautions.add(one)
	}
	known.mu.Unlock()
	if len(p.precautions.locks) == 0 {
		return nil
	}

	handler := p.handler
	j.tx.AfterCommit(func() { known.countCommit(handler) })

	var tables []string
	for one := range p.precautions.locks {
		if one.read == 0 {
			tables = append(tables, one.table)
		}
	}
	slices.Sort(tables)
	for _, table := range tables {
		if err := j.awaitTableTurn(table); err != nil {
			return err
		}
	}
	return nil
}

// learn makes the next runs of the handler take a precaution, for at least so many commits.
func (j *Join) learn(one precaution, commits int) {
	p := &j.protection
	p.precautions.add(one)

	known := &j.rules.lessons
	known.mu.Lock()
	defer known.mu.Unlock()
	if known.byHandler == nil || len(known.byHandler) >= mostHandlers {
		known.byHandler = map[handlerID]map[precaution]int{}
	}
	left := known.byHandler[p.handler]
	if left == nil {
		left = map[precaution]int{}
		known.byHandler[p.handler] = left
	}
	left[one] = max(left[one], commits)
}

// learnTurns follows a conflict at a table. The next runs take its turn, and the turns of all tables in which this run
// has locked rows, so that two handlers that use them in opposite orders do not meet halfway.
func (j *Join) learnTurns(table string) {
	j.learn(precaution{table: table}, conflictMemory)
	for _, checked := range j.protection.checked {
		j.learn(precaution{table: checked}, conflictMemory)
	}
}

func (l *lessons) countCommit(handler handlerID) {
	l.mu.Lock()
	defer l.mu.Unlock()

	left := l.byHandler[handler]
	for one := range left {
		left[one]--
		if left[one] <= 0 {
			delete(left, one)
		}
	}
	if len(left) == 0 {
		delete(l.byHandler, handler)
	}
}
