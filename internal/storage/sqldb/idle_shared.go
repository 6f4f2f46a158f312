package sqldb

// An idle service has several pollers, each of which asks again and again whether it still has nothing to do. They share
// their statements. Before a poller rests, it leaves its question with the pool. Another poller that asks shortly before that
// rest is over takes the question along, and the first one then finds its answer.
//
// For example, the relay asks every 400 ms. The poller of retries, which must ask once a second, gets an answer from every
// second statement of the relay. Its next rest counts from that statement, so no work is found later than without sharing.

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// shareAhead is how long before its time a question is taken along. It exceeds the pause of an idle relay.
	shareAhead = 450 * time.Millisecond
	// cheapAnswer is the time within which a question must have been answered to be shared. A slower one would delay the
	// other pollers, and its own poller must measure its cost.
	cheapAnswer = 20 * time.Millisecond
	// sharedWait is how long a poller waits for a statement that has taken its question along.
	sharedWait = 100 * time.Millisecond
)

// sharedQuestion is a condition that was true, and that its poller will ask for again.
type sharedQuestion struct {
	condition string
	dueAt     time.Time

	answered chan struct{} // closed when the statement that took it along has ended
	answer   sharedAnswer
}

// sharedAnswer says that another poller's statement has confirmed a question. The zero value says that none has.
type sharedAnswer struct {
	began time.Time
	took  time.Duration
}

// questionBoard has the shared questions of one pool that no statement has taken along yet.
type questionBoard struct {
	mu        sync.Mutex
	questions []*sharedQuestion
}

var questionBoards sync.Map // by pool

func (db *DB) questionBoard() *questionBoard {
	return AttachedTo[questionBoard](&questionBoards, db.pool)
}

func (b *questionBoard) add(q *sharedQuestion) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.questions = append(b.questions, q)
}

// withdraw reports whether q was still waiting.
func (b *questionBoard) withdraw(q *sharedQuestion) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	before := len(b.questions)
	b.questions = slices.DeleteFunc(b.questions, func(other *sharedQuestion) bool { return other == q })

	return len(b.questions) < before
}

// takeDue removes and returns the questions whose time is near.
func (b *questionBoard) takeDue() (due []*sharedQuestion) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.questions = slices.DeleteFunc(b.questions, func(q *sharedQuestion) bool {
		isDue := time.Until(q.dueAt) < shareAhead
		if isDue {
			due = append(due, q)
		}
		return isDue
	})

	return due
}

// await returns the answer to q, which cannot be taken along afterwards.
func (b *questionBoard) await(q *sharedQuestion) sharedAnswer {
	if b.withdraw(q) {
		return sharedAnswer{}
	}

	select {
	case <-q.answered:
		return q.answer
	case <-time.After(sharedWait):
		return sharedAnswer{}
	}
}

// confirmsWithOthers is confirms, and takes the due questions along. Unless all conditions hold, each poller asks alone.
func (db *DB) confirmsWithOthers(ctx context.Context, condition string) (bool, error) {
	others := db.questionBoard().takeDue()
	if len(others) == 0 {
		return db.confirms(ctx, condition, waitsForLocks)
	}

	conditions := []string{condition}
	for _, q := range others {
		conditions = append(conditions, q.condition)
	}

	began := time.Now()
	allHold, err := db.confirms(ctx, "("+strings.Join(conditions, ") AND (")+")", failsAtLocks)
	for _, q := range others {
		if allHold {
			q.answer = sharedAnswer{began: began, took: time.Since(began)}
		}
		close(q.answered)
	}
	if allHold || errors.Is(err, ErrUnresponsive) || ctx.Err() != nil {
		return allHold, err
	}

	return db.confirms(ctx, condition, waitsForLocks)
}

// lockPolicy says what a statement does if a table is locked, as it is during a migration.
type lockPolicy bool

const (
	waitsForLocks lockPolicy = false
	failsAtLocks  lockPolicy = true // so that the table of one poller does not hold up another
)

// selectWord returns the beginning of a SELECT that follows the policy.
func (p lockPolicy) selectWord(d *Dialect) string {
	switch {
	case p == waitsForLocks:
		return "SELECT "
	case d == Postgres:
		return "SET LOCAL lock_timeout = 50; SELECT "
	default: // MariaDB follows the first comment, and MySQL the second, in which 1 s is the least
		return "/*M! SET STATEMENT lock_wait_timeout = 0 FOR */ SELECT /*+ SET_VAR(lock_wait_timeout = 1) */ "
	}
}
