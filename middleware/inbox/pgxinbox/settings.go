package pgxinbox

import (
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// setting is the value of a run-time parameter before SET LOCAL. A released savepoint would keep the new one.
type setting struct {
	name  string
	value *string
}

var errForeignSetting = errors.New("the SET LOCAL of an open transaction would apply to this statement: " +
	"send it through that transaction, or after its Commit")

// withSettings calls send, and limits what its statements set to the transaction that they would have on a pool.
func (m member) withSettings(statements []*pgx.QueuedQuery, send func() error) error {
	s := m.session
	for _, t := range s.joined.stack {
		if len(t.settings) > 0 && t.open() && !t.contains(m.tx) {
			return s.joined.spoil(errForeignSetting)
		}
	}

	var before []setting
	for _, q := range statements {
		names, err := sqlstore.LocalSettings(q.SQL, q.Arguments)
		if err != nil {
			return s.joined.spoil(err)
		}
		for _, name := range names {
			old := setting{name: name}
			if err := s.conn.QueryRow(s.own, "SELECT current_setting($1, true)", name).Scan(&old.value); err != nil {
				return s.sent(false, err)
			}
			before = append(before, old)
		}
	}

	if err := send(); err != nil {
		return err
	}
	if m.tx == nil {
		return s.restore(before)
	}

	outermost := m.tx
	for outermost.parent != nil {
		outermost = outermost.parent
	}
	outermost.settings = append(outermost.settings, before...)
	return nil
}

// restore undoes settings, the latest first. The caller holds mu.
func (s *session) restore(settings []setting) error {
	for _, old := range slices.Backward(settings) {
		if _, err := s.conn.Exec(s.own, "SELECT set_config($1, $2, true)", old.name, old.value); err != nil {
			return s.sent(false, err)
		}
	}
	return nil
}
