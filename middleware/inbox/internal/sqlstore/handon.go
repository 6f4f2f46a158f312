package sqlstore

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Inherited reports whether the connection comes straight from a commit for which HandsOn was true.
func (sc *Shortcut) Inherited() bool { return sc.inherited }

// HandsOn reports to Shortcuts.Commit that the connection's next statement is a claim, or Shortcuts.Reset.
func (sc *Shortcut) HandsOn() bool { return sc.handsOn }

// prepareHandOn decides before COMMIT whether the connection goes to the next message. It prepares Shortcuts.Chained
// now, because the transaction has the locks which that needs.
func (sc *Shortcut) prepareHandOn() bool {
	s := sc.session
	if !sc.Plain() || s.proved || s.broken || !s.store.spares.accepts() {
		return false
	}
	if sc.rules == nil {
		sc.rules = sc.borrowed.ReuseRules()
	}
	if !sc.rules.Allow() {
		return false
	}

	text := sc.shortcuts.Chained
	if text == "" || sc.kept == nil || sc.kept.chained[text] != nil {
		return true
	}
	stmt, err := sc.raw.Prepare(text)
	prepared, ok := stmt.(preparedStmt)
	if err != nil || !ok {
		return false // if the error has harmed the transaction, the commit fails
	}
	sc.kept.chained[text] = prepared
	return true
}

// handOn makes the shortcut a spare, unless something has interrupted it since COMMIT was sent. After true, the
// session must not touch its shortcut or its connection.
func (s *session) handOn() bool {
	sc := s.shortcut
	if sc == nil || !s.committed || !sc.handsOn || sc.drop.Load() {
		return false
	}
	if !sc.unbind() || sc.life.Err() != nil {
		return false
	}
	if !sc.inherited && !sc.borrowed.Rebind(sc.life) {
		return false
	}

	sc.inherited = true
	sc.plain = false
	sc.reused = sc.reused[:0]
	sc.handsOn = false
	s.store.spares.put(sc)
	return true
}

// release returns the connection of a spare to the pool.
func (sc *Shortcut) release() {
	var err error
	if reset := sc.shortcuts.Reset; reset != "" {
		err = sc.borrowed.Within(sqldb.ReplyTimeout, func() error {
			_, err := sc.raw.ExecContext(context.Background(), reset, nil)
			return err
		})
	}
	if !sc.close() || err != nil {
		sc.borrowed.Discard()
	}
	sc.borrowed.Release(err)
}
