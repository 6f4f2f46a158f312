package queued

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// TurnsTable has a lease for each queue of a broker that only one process at a time may read.
const TurnsTable = "sekali_turns"

// Turn is one row of TurnsTable. Each write is a single statement, so a process that freezes holds no lock.
type Turn struct {
	db *sqldb.DB
	id string
}

// Turn returns the lease on a source, which is a queue of the broker that this queue's consumer reads.
func (u Queue) Turn(source string) Turn {
	sum := sha256.Sum256([]byte(u.broker + " " + u.topic + " " + source))
	return Turn{u.db, hex.EncodeToString(sum[:16])}
}

// Keep makes the lease last for d from now, if holder has it or it has ended. holder must be safe as an SQL literal.
func (t Turn) Keep(ctx context.Context, holder string, d time.Duration) (has bool, err error) {
	now := t.db.TimeOf(t.db.Now())
	end := t.db.TimeOf(fmt.Sprint(t.db.Now(), " + ", d.Microseconds()))
	rows, err := t.db.Autocommit(ctx, fmt.Sprintf(
		"UPDATE %s SET holder = '%s', ends_at = %s WHERE id = '%s' AND (holder = '%[2]s' OR ends_at <= %[5]s)",
		t.db.Schema+TurnsTable, holder, end, t.id, now))

	return rows == 1, err
}

// Take is Keep for a lease whose row may not exist yet.
func (t Turn) Take(ctx context.Context, holder string, d time.Duration) (has bool, err error) {
	has, err = t.Keep(ctx, holder, d)
	if has || err != nil {
		return has, err
	}

	ended := fmt.Sprintf("INTO %s (id, holder, ends_at) VALUES ('%s', '', %s)",
		t.db.Schema+TurnsTable, t.id, t.db.TimeOf(t.db.Now()))
	insert := "INSERT " + ended + " ON CONFLICT DO NOTHING"
	if t.db.MySQL() {
		insert = "INSERT IGNORE " + ended
	}
	if _, err := t.db.Autocommit(ctx, insert); err != nil {
		return false, err
	}

	return t.Keep(ctx, holder, d)
}

// IsTaken reports whether any holder has the lease.
func (t Turn) IsTaken(ctx context.Context) (taken bool, err error) {
	err = t.db.Poll(ctx, func(q *sqldb.Tx) {
		taken = q.One([]any{new(int)}, "SELECT 1 FROM "+t.db.Schema+TurnsTable+" WHERE id = ? AND ends_at > now()", t.id)
	})

	return taken, err
}
