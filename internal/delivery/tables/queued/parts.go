package queued

// On MySQL and MariaDB, a payload that does not fit into one statement is stored in sqldb.BodyParts.
//
// Its row has partsMark after the name of its broker. Releases before format 9 select the rows of a queue by that name, so
// they neither run such a row nor evict it. The metadata outboxrow.Parts has the digest and the size of the payload.

import (
	"encoding/hex"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// partsMark cannot be part of a percent-encoded name.
	partsMark = "!parts"
	// isSplit is the condition for a row whose payload is in parts.
	isSplit = "instr(broker, '" + partsMark + "') > 0"
	// setBroker is an assignment for an UPDATE that keeps partsMark. Its argument is the new name.
	setBroker = "broker = replace(CASE WHEN " + isSplit + " THEN '*" + partsMark + "' ELSE '*' END, '*', ?)"
)

var payloadParts = sqldb.BodyParts{Table: "sekali_queued_parts", Owners: Table}

// withoutMark returns the expression for the name in a column broker.
func withoutMark(column string) string { return "replace(" + column + ", '" + partsMark + "', '')" }

// WithPartsMark returns all values that the column broker can have for some percent-encoded names.
func WithPartsMark(names []string) (values []string) {
	for _, name := range names {
		values = append(values, name, name+partsMark)
	}

	return values
}

// ofBroker is the condition for the rows of the queue's broker.
func (u Queue) ofBroker(d *sqldb.Dialect) string {
	if d.MySQL() {
		return "broker IN ('" + u.broker + "', '" + u.broker + partsMark + "')"
	}

	return "broker = '" + u.broker + "'"
}

// split describes a payload in parts.
type split struct {
	digest sqldb.Digest
	size   int
}

// String returns the value of outboxrow.Parts.
func (s split) String() string { return fmt.Sprintf("%x-%d", s.digest[:], s.size) }

// splitOf reads the metadata of a row with partsMark. If that is damaged, no parts have the digest of the result.
func splitOf(metadata string) (s split) {
	stored, _ := url.ParseQuery(metadata)
	digest, size, _ := strings.Cut(stored.Get(outboxrow.Parts), "-")
	decoded, _ := hex.DecodeString(digest)
	copy(s.digest[:], decoded)
	s.size, _ = strconv.Atoi(size)

	return s
}

// smallestContent is Row.content without the bytes that parts can take. Only these values can make a statement too large.
func (r Row) smallestContent() []any {
	if len(r.Message.Payload) <= sqldb.HeadBytes {
		return r.content(nil)
	}

	return r.content(&split{})
}

// Payload reads the whole payload of a row. found is false if the row is gone.
func Payload(q *sqldb.Tx, id int64) (payload []byte, found bool) {
	var inParts bool
	var metadata string
	found = q.One([]any{&inParts, &metadata, &payload}, "SELECT "+isSplit+", metadata, payload FROM "+Table+" WHERE id = ?", id)
	if inParts {
		return payloadParts.Read(q, id, splitOf(metadata).digest)
	}

	return payload, found
}

// RefuseSplit fails the transaction if one of the rows is in parts. Call it before rows move to a table of the outbox,
// which would get only the beginning of that payload.
func RefuseSplit(q *sqldb.Tx, ids []int64) {
	var id int64
	if q.One([]any{&id}, "SELECT id FROM "+Table+" WHERE id IN ? AND "+isSplit+" LIMIT 1", ids) && q.Err == nil {
		q.Err = fmt.Errorf("row %d of %s exceeds max_allowed_packet, so the outbox cannot take it: "+
			"let its consumer run it first, or erase it", id, Table)
	}
}
