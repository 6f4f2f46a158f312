package sqlstore

import (
	"context"
	"database/sql"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Inherited reports whether the connection comes straight from a commit for which HandsOn was true.
func (sc *Shortcut) Inherited() bool { return sc.inherited }

// Primed reports whether Claim may leave out Shortcuts.Prime. Only an early claim may: that statement also shows a frozen
// server, as the commit beside an early claim does.
func (sc *Shortcut) Primed() bool { return sc.primed && sc.session.isEarly() }

func (s *session) isEarly() bool { return s.handle.Join().Tx().Early }

// HandsOn reports to Shortcuts.Commit that the connection's next statement is a claim, or Shortcuts.Reset.
func (sc *Shortcut) HandsOn() bool { return sc.handsOn }

var _ sqldb.EarlyClaimer = (*session)(nil)

// AllowsEarlyClaim implements sqldb.EarlyClaimer. A connection is handed on only if no hook must see each message.
func (s *session) AllowsEarlyClaim() bool {
	if s.store.d.Enter != nil { // the early claim would wait for its turn, which gains nothing
		return sqldb.EarlyClaimsForced()
	}
	return s.shortcut != nil && s.shortcut.inherited && s.shortcut.level <= sql.LevelReadCommitted
}

// prepareHandOn decides before COMMIT whether the connection goes to the next message. It prepares Shortcuts.Chained
// now, because the transaction has the locks which that needs.
func (sc *Shortcut) prepareHandOn() bool {
	s := sc.session
	doubted := s.handle.mayHaveEnded || s.proved && !sc.shortcuts.ProvesApart
	if !sc.Plain() || doubted || s.broken || !s.store.spares.accepts() {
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
	sc.primed = false
	if sc.shortcuts.Prime != "" && s.isEarly() {
		s.store.spares.primeAndPut(sc)
	} else {
		s.store.spares.put(sc)
	}
	return true
}

// release returns the connection of a spare to the pool.
func (sc *Shortcut) release() { sc.borrowed.Release(sc.retire(context.Background())) }

// retire closes a spare, and resets its connection for the pool. It discards the connection if that fails.
func (sc *Shortcut) retire(ctx context.Context) error {
	unbind := context.AfterFunc(ctx, sc.kill)
	err := sc.tidy(sc.shortcuts.Reset)
	if err == nil {
		err = sc.tidy(sc.shortcuts.Restore)
	}
	interrupted := !unbind()

	if !sc.close() || interrupted || err != nil {
		sc.borrowed.Discard()
	}
	return err
}

// tidy sends a statement after the last transaction, unless the text is empty.
func (sc *Shortcut) tidy(text string) error {
	if text == "" {
		return nil
	}
	return sc.borrowed.Within(sqldb.ReplyTimeout, func() error {
		_, err := sc.raw.ExecContext(context.Background(), text, nil)
		return err
	})
}

// longestTurn limits how long one renewal holds up the next. A longer one is waiting for the network.
const longestTurn = time.Millisecond

// renew returns a spare whose loan has expired to the pool, and borrows a connection at once: usually the same one.
// Renewals take turns, because loans that began together end together, and a pool closes what exceeds its idle limit.
func (s *Store) renew(ctx context.Context, spare *Shortcut) (*sqldb.Conn, error) {
	err := spare.retire(ctx)
	if err != nil {
		spare.borrowed.Release(err)
		return nil, err
	}

	s.renewing.Lock()
	endTurn := sync.OnceFunc(s.renewing.Unlock)
	defer endTurn()
	timer := time.AfterFunc(longestTurn, endTurn)
	defer timer.Stop()

	spare.borrowed.Release(nil)
	return s.d.Connect(ctx, s.db)
}
