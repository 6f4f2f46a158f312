package queued

import (
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Oldest returns when the oldest row was stored, or the present time for an empty queue. A Kafka record counts from the
// beginning of the day of its timestamp.
func (u Queue) Oldest(q *sqldb.Tx) time.Time {
	const name = wire.RecordTime + "="
	day := fmt.Sprintf("CASE WHEN instr(metadata, '%s2') > 0 THEN substr(metadata, instr(metadata, '%[1]s') + %d, %d) END",
		name, len(name), len(time.DateOnly))

	var stored time.Time
	var firstDay sql.NullString
	q.One([]any{sqldb.Micros{Into: &stored}, &firstDay},
		"SELECT "+q.Time("coalesce(min(created_at), now())")+", min("+day+")"+u.rows(byLane))

	produced, err := time.Parse(time.DateOnly, firstDay.String)
	if err == nil && produced.Before(stored) {
		return produced
	}

	return stored
}
