package join

import (
	"context"
	"errors"
	"maps"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// Sender is what would be one session on a plain pool: a *sql.Conn, a transaction, or a single statement. All senders
// of a run share one session, so the Join keeps them from using each other's state.
type Sender struct {
	// Pool that it belongs to.
	Pool *Pool
	// Tx is its open transaction, or nil.
	Tx *Nested

	holder        // set once it owns state
	inserted bool // it may have generated an ID
}

// Owns reports whether the Join must hear of the sender's end.
func (s *Sender) Owns() bool { return s.done != nil }

// Leave ends a sender.
func (j *Join) Leave(by *Sender) {
	if by.Owns() {
		maps.DeleteFunc(j.owners, func(_ state, owner *Sender) bool { return owner == by })
		close(by.done)
		by.holder = holder{}
	}
}

// state is a temporary table or a setting of the session.
type state struct {
	name    string
	isTable bool
}

var (
	errSharedTable = errors.New("two open transactions or connections of this handler create the same temporary table, " +
		"but they share one session: give the tables different names")
	errForeignID = errors.New("another statement or a Publish has inserted a row since this INSERT, in the same session, " +
		"so the last ID is not its own: use RETURNING or Result.LastInsertId")
)

// awaitState makes a sender the owner of the state that it sets up, once no other goroutine needs that any more.
func (j *Join) awaitState(ctx context.Context, by *Sender, s *statement) error {
	if s.tokens.is(0, "drop") {
		maps.DeleteFunc(j.owners, func(own state, owner *Sender) bool {
			return owner == by && own.isTable && s.names(map[string]bool{own.name: true})
		})
	}

	for _, wanted := range j.statesOf(s) {
		for owner := j.owners[wanted]; owner != nil && owner != by; owner = j.owners[wanted] {
			if owner.goroutine == txn.GoroutineID() {
				if wanted.isTable {
					return errSharedTable
				}
				break
			}
			if err := j.awaitHolder(ctx, owner.done, by.Tx, s); err != nil {
				return err
			}
		}

		if !by.Owns() {
			by.holder = newHolder()
		}
		if j.owners == nil {
			j.owners = map[state]*Sender{}
		}
		j.owners[wanted] = by
	}
	return nil
}

func (j *Join) statesOf(s *statement) (all []state) {
	if s.effect == reads && len(s.calls) == 0 {
		return nil
	}

	for _, p := range s.parts {
		if name, ok := p.temporaryTable(); ok {
			all = append(all, state{name.text, true})
		}
		if !j.postgres() && p.is(0, "set") {
			all = append(all, state{name: "variables"})
		} else if j.postgres() {
			for _, a := range p.assignments() {
				if !a.local {
					all = append(all, state{name: a.name})
				}
			}
		}
	}
	return all
}

// checkLastID refuses to tell a sender the ID of another's row.
func (j *Join) checkLastID(by *Sender, s *statement) error {
	if s.readsLastID && by.inserted && j.inserter != by {
		return errForeignID
	}
	if s.mayInsert {
		by.inserted, j.inserter = true, by
	}
	return nil
}
