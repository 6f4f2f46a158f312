package join

import (
	"database/sql"
	"fmt"
	"maps"
	"sync"
)

// A precaution is something that a run does before it knows that it must. It has either a lock, or a measure for a read.
type precaution struct {
	// lock is taken before the first statement.
	lock tableLock

	measure measure
	read    uint64 // a Shape
	subject string // a table of that statement, or the values of a key
}

type measure uint8

const (
	// lockFirst locks the rows before the read, and lockEarly before the first write that can change its result.
	lockFirst measure = iota + 1
	lockEarly
	// postponement sends a late read without its flags.
	postponement
	// failedInsert lets an INSERT fail, because a repeat has not helped it before.
	failedInsert
)

func (r *unlockedRead) lockFirst() precaution    { return r.precaution(lockFirst, r.table) }
func (r *unlockedRead) lockEarly() precaution    { return r.precaution(lockEarly, r.table) }
func (r *unlockedRead) postponement() precaution { return r.precaution(postponement, r.table) }
func (r *unlockedRead) failedInsert() precaution {
	return r.precaution(failedInsert, fmt.Sprint(r.key))
}

func (r *unlockedRead) precaution(m measure, subject string) precaution {
	return precaution{measure: m, read: r.access.Shape, subject: subject}
}

// Precautions are what a run passes on to the next run of its attempt. The zero value has none.
type Precautions struct {
	locks map[precaution]bool
	// writes has the locks to take before a read, by its Shape. They have the arguments of one message, so they are
	// never learned for another.
	writes  map[uint64][]rowLock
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

// These bound the memory for a service whose statements keep changing.
const (
	mostHandlers = 1024
	mostLessons  = 256 // of one handler
)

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
		next.writes = maps.Clone(next.writes)
		return nil
	})
	return next
}

// recallLessons comes before the handler's first statement.
func (j *Join) recallLessons(first *Access) {
	p := &j.protection
	p.begun = true
	p.handler = handlerID{j.tx.Origin, j.tx.Handler, first.Shape}

	known := &j.rules.lessons
	known.mu.Lock()
	for one := range known.byHandler[p.handler] {
		p.precautions.add(one)
	}
	known.mu.Unlock()

	if len(p.precautions.locks) > 0 {
		handler := p.handler
		j.tx.AfterCommit(func() { known.countCommit(handler) })
	}
}

// takePrecautions takes the known turns and flags of the handler before its first statement, when it holds no other lock.
func (j *Join) takePrecautions(next *Access) error {
	p := &j.protection
	if !p.begun {
		j.recallLessons(next)
	}
	if p.precautionStep != 0 {
		return nil
	}
	p.precautionStep = p.nextStep()

	var locks, flags []tableLock
	for one := range p.precautions.locks {
		locks = append(locks, one.lock)
	}
	for _, l := range sortedLocks(locks) {
		switch l.kind {
		case turn:
			if err := j.awaitTableTurn(l.table); err != nil {
				return err
			}
		case writerFlag, readerFlag:
			flags = append(flags, l)
		}
	}
	if len(flags) == 0 || j.level > sql.LevelReadCommitted {
		return nil
	}

	taken, err := j.awaitFlags(flags, j.factsOf(nil, flags[0].table), false)
	return j.afterWait(flags[0].table, taken, err)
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
	if left == nil || len(left) >= mostLessons {
		left = map[precaution]int{}
		known.byHandler[p.handler] = left
	}
	left[one] = max(left[one], commits)
}

// learnTurns follows a conflict at a table. The next runs take its turn, and the turns of all tables in which this run
// has locked rows, so that two handlers that use them in opposite orders do not meet halfway.
func (j *Join) learnTurns(table string) {
	j.learn(precaution{lock: turnAt(table)}, conflictMemory)
	for _, checked := range j.protection.checked {
		j.learn(precaution{lock: turnAt(checked)}, conflictMemory)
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
