package queued

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// lockRows limits the table sekali_lane_locks. Lanes that share a row only wait for each other.
const lockRows = 1 << 20

// LockLane waits until no other transaction runs a message of the lane. The lock ends with tx.
func (u Queue) LockLane(ctx context.Context, tx sqldb.Executor, lane string) error {
	number := u.lockOf(lane)

	var err error
	switch { // SQLite has one writer at a time
	case u.db.Dialect == sqldb.Postgres:
		_, err = tx.Exec(ctx, "SELECT pg_advisory_xact_lock($1)", number)
	case u.db.MySQL(): // its named locks outlast a transaction
		_, err = tx.Exec(ctx, fmt.Sprintf("INSERT INTO %ssekali_lane_locks (id) VALUES (%d) ON DUPLICATE KEY UPDATE id = id",
			u.db.Schema, number%lockRows))
	}
	if err != nil {
		return fmt.Errorf("lock the message's lane: %w", err)
	}

	return nil
}

// lockOf must be the same in all releases that run side by side.
func (u Queue) lockOf(lane string) int64 {
	sum := sha256.Sum256([]byte(u.broker + " " + u.topic + " " + lane))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 1)
}
