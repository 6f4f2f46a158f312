package postgres

import (
	"encoding/hex"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// heldClaim limits how long a batch waits for a claim of another transaction. After the claims, send
// the Limit for the locks of the handler.
const heldClaim = 100 * time.Millisecond

// batchTurn limits how long a batch waits for those of other instances. It is long: if it gave up, its messages
// would run alone, which takes much longer.
const batchTurn = time.Minute

// StartBatch is what a batch sends between BEGIN and its claims, as one text without parameters. The
// lock lets batches of one consumer take turns: otherwise, those that write the same rows would
// deadlock. The user's statement_timeout is not meant for that wait. The server ends the transaction of an instance
// that hangs, so that it cannot keep the lock.
func (c SyncCommit) StartBatch(t sqlstore.Table, consumer string, wait time.Duration) string {
	b := Literals()
	return Limit(Locks, batchTurn) + "SELECT set_config('sekali.timeout', current_setting('statement_timeout'), true), set_config('statement_timeout', '0', true); " +
		"SELECT pg_advisory_xact_lock(hashtext(" + b.Text(t.Claims) + "), hashtext(" + b.Text(consumer) + ")); " +
		"SELECT set_config('statement_timeout', current_setting('sekali.timeout'), true); " +
		Limit(Locks, heldClaim) + Limit(idle, wait) + c.Unclaimed()
}

// ClaimAll makes the claims of one consumer that do not exist yet. It returns the key of each, and
// processed_at in microseconds.
func ClaimAll(b *sqldb.Binder, t sqlstore.Table, cs []driver.Claim) string {
	// Each optional column gets one list of values in hexadecimal. Digits and commas need no quoting.
	keys := make([]string, len(cs))
	values := t.AppendOptional(nil, cs[0])
	lists := make([][]byte, len(values))
	for column, value := range values {
		lists[column] = make([]byte, 0, len(cs)*(1+2*len(value)))
	}
	for i, c := range cs {
		keys[i] = c.Key
		for column, value := range t.AppendOptional(values[:0], c) {
			lists[column] = hex.AppendEncode(append(lists[column], ','), value)
		}
	}
	text, err := json.Marshal(keys)
	if err != nil {
		panic(err) // they are strings
	}

	selected := []string{b.Text(cs[0].Consumer), "c.key"}
	sources := []string{"jsonb_array_elements_text(" + b.Text(string(text)) + "::jsonb)"}
	names := []string{"key"}
	for column, list := range lists {
		digits := "'" + string(list[1:]) + "'"
		if len(b.Args) > 0 { // with parameters, the text must stay the same for the statement cache
			digits = b.Text(string(list[1:]))
		}

		name := "value" + strconv.Itoa(column)
		selected = append(selected, "decode(c."+name+", 'hex')")
		sources = append(sources, "unnest(string_to_array("+digits+", ',', ''))")
		names = append(names, name)
	}

	return "INSERT INTO " + t.Claims + " (consumer_name, message_key" + t.OptionalColumns() + ") SELECT " + strings.Join(selected, ", ") +
		" FROM ROWS FROM (" + strings.Join(sources, ", ") + ") c (" + strings.Join(names, ", ") + ")" +
		" ON CONFLICT (consumer_name, message_key) DO NOTHING RETURNING message_key, " + Micros("processed_at")
}
