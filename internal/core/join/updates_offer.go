package join

import (
	"cmp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// offerKey identifies a statement that the Join has derived from one of the user's.
type offerKey struct {
	purpose, table, text string
	shape                uint64
}

func (e *execution) offerKey(purpose, table string) offerKey {
	return offerKey{purpose: purpose, table: table, text: e.access.Text, shape: e.access.Shape}
}

// offer sends a statement of ours that the server may refuse, because of its form or for lack of a privilege. Once a
// minute it does so in a savepoint, and remembers the answer. forgives says which errors count as a refusal.
func (j *Join) offer(key offerKey, forgives func(error) bool, send func() error) (accepted bool, err error) {
	accepted, known := j.rules.offers.get(key)
	switch {
	case known && accepted:
		return true, send()
	case known:
		return false, nil
	}

	var answer error
	accepted, err = j.try(forgives, func() error {
		answer = send()
		return answer
	})
	isDueToArguments := answer != nil && j.rules.Class(answer) == driver.Permanent
	if err == nil && !isDueToArguments {
		j.rules.offers.set(key, accepted)
	}
	return accepted, err
}

// try calls send in a savepoint. An error that forgives accepts is undone, and not returned.
func (j *Join) try(forgives func(error) bool, send func() error) (accepted bool, err error) {
	err = j.guard(send, forgives)
	if err != nil && forgives(err) && j.conn.Failure() == nil {
		return false, j.failed
	}
	return err == nil, err
}

// isRefusal reports whether the server never accepts a statement of this form from this user: the syntax, a name or a
// privilege is wrong, or a feature is missing. Only then may a run go on without a lock.
func isRefusal(err error) bool {
	_, state := sqldb.MySQLCode(err)
	state = cmp.Or(sqldb.SQLState(err), state)
	return strings.HasPrefix(state, "42") || state == "0A000"
}

// isDueToStatement reports whether an error is neither a conflict nor an outage. After such an error of a row lock, the
// run takes a wider one.
func (j *Join) isDueToStatement(err error) bool {
	class := j.rules.Class(err)
	return class != driver.Transient && class != driver.Down && class != driver.Cancelled
}
