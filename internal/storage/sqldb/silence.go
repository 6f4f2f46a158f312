package sqldb

import (
	"fmt"
	"time"
)

// A client can fall silent without closing its connection: its process freezes, its host dies, or the network drops
// everything. Its transaction would then keep its locks until TCP gives up, which takes hours. So a transaction begins
// by telling the server how long to wait for its next statement. A shorter limit of the session stays.

// SilenceLimit has the statements that set such a limit. Each is empty if it is not needed.
type SilenceLimit struct {
	// Set is sent inside the transaction, and Restore after it.
	Set, Restore string
}

// LimitSilence returns the statements that make the server end a transaction whose client sends nothing for idle.
// waitTimeout is the wait_timeout of MySQL's sessions, in seconds. Other databases ignore it.
func (d *Dialect) LimitSilence(idle time.Duration, waitTimeout int) SilenceLimit {
	const setWait = "SET SESSION wait_timeout = "
	seconds := int(idle.Seconds()) + 1

	switch {
	case d == Postgres:
		return SilenceLimit{Set: "SELECT " + postgresSilence(idle)}
	case d == MySQL && waitTimeout > seconds:
		return SilenceLimit{Set: fmt.Sprint(setWait, seconds), Restore: fmt.Sprint(setWait, waitTimeout)}
	}
	return SilenceLimit{}
}

// postgresSilence is an expression that sets the limit for the rest of the transaction.
func postgresSilence(idle time.Duration) string {
	return fmt.Sprintf("CASE WHEN current_setting('%[1]s')::interval NOT BETWEEN '1ms' AND '%[2]dms' "+
		"THEN set_config('%[1]s', '%[2]d', true) END", "idle_in_transaction_session_timeout", idle.Milliseconds())
}

// LimitSilence sends limit.Set, and leaves limit.Restore to End.
func (t *TimedTx) LimitSilence(limit SilenceLimit) error {
	if limit.Set == "" {
		return nil
	}

	t.Restore = limit.Restore
	_, err := t.ExecContext(t.ctx, limit.Set)
	return err
}
