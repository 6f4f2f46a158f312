package queued

// Operators ask which instance reads a queue with lanes. The lease on that queue knows, but its holder has only 32
// characters. So a holder begins with a hash of its process and its queue, and the rest keeps its sessions apart. Leases
// compare whole holders, so a release that writes no such hash still takes turns with one that does.

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// readerMark returns 12 characters. queue is named as in the registry.
func readerMark(process, queue string) string {
	sum := sha256.Sum256([]byte(process + " " + queue))
	return hex.EncodeToString(sum[:6])
}

// TurnHolder returns the holder under which a process takes the turns of this queue. session must be random.
func (u Queue) TurnHolder(process, session string) string {
	const sessionLength = 20
	registered := wire.QueueOn(outboxrow.Decode(u.broker), outboxrow.Decode(u.topic)).String()

	return readerMark(process, registered) + session[:min(len(session), sessionLength)]
}

// TurnHolders are the holders of the leases that have not ended.
type TurnHolders []string

// ReadTurnHolders reads all leases of a database.
func ReadTurnHolders(ctx context.Context, db *sqldb.DB) (holders TurnHolders, err error) {
	err = db.Read(ctx, func(q *sqldb.Tx) {
		holders = sqldb.Column[string](q, "SELECT holder FROM "+db.Schema+TurnsTable+" WHERE ends_at > now()")
	})

	return holders, err
}

// Reads reports whether a process has a turn of a queue, which is named as in the registry.
func (h TurnHolders) Reads(process, queue string) bool {
	mark := readerMark(process, queue)
	return slices.ContainsFunc(h, func(holder string) bool { return strings.HasPrefix(holder, mark) })
}
