package outboxrow

import (
	"crypto/sha256"
	"encoding/binary"
	"net/url"
	"strings"
)

// A parked row is a row of sekali_outbox_aside that a relay sends by itself once a queue takes it. These are conditions
// for that table.
const (
	IsParked = "parked_for > 0"
	// IsWaiting selects the parked rows that are too new to count as set aside. The subquery lets PostgreSQL use the index.
	IsWaiting = "refused_at > (SELECT now())"
	// IsSetAside selects all other rows.
	IsSetAside = "refused_at <= now()"
)

// Unpark continues the assignments of an UPDATE that changes the topic or the owner of rows in sekali_outbox_aside. A relay
// then parks those rows again that were parked.
const Unpark = ", parked_for = CASE WHEN parked_for = 0 THEN 0 END"

// BehindReason is the reason of a parked row that the broker has not seen yet.
const BehindReason = "it waits behind older messages that no queue has taken"

// ParkedFor returns the value of the column parked_for. The topic is percent-encoded.
func ParkedFor(owner, topic string) int64 {
	sum := sha256.Sum256([]byte(owner + " " + topic))
	return int64(binary.BigEndian.Uint64(sum[:])>>2) + 1
}

// NeedsParking returns a condition for the rows that lacked a queue, and have no parked_for. Releases without that column
// have recorded the cause only in the reason, so its texts never change here.
func NeedsParking() string {
	var matches []string
	for _, text := range []string{
		"no queue takes the message", "no queue is bound for it", "the exchange does not exist", "the queue does not exist",
		"no queue took it", BehindReason,
	} {
		matches = append(matches, "instr(reason, '"+url.QueryEscape(text)+"') > 0")
	}

	return "parked_for IS NULL AND (" + strings.Join(matches, " OR ") + ")"
}

// WaitingRows returns a subquery without an alias: some columns of sekali_outbox, and of the parked rows that count as
// waiting. schema stands before the names of the tables.
func WaitingRows(schema, columns string) string {
	return "(SELECT " + columns + " FROM " + schema + "sekali_outbox UNION ALL " +
		"SELECT " + columns + " FROM " + schema + "sekali_outbox_aside WHERE " + IsWaiting + ")"
}
