package order

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The table of positions also has rows with facts about a consumer and its groups. Their keys begin with a control
// character, which no stored group has. Older releases never read them, and take them along in a rename.
const (
	factPrefix = "\x01"
	// firstKey has the first number of the consumer's groups.
	firstKey = factPrefix + "first"
	// Keys that begin with rulesKey have the rules for group and number, in pieces.
	rulesKey = factPrefix + "rules/"
	// countersKey begins each counterKey.
	countersKey = factPrefix + "counter/"
	// Keys that begin with namesKey have the names of counters, in pieces. Their value is the hash.
	namesKey = factPrefix + "names/"
	piece    = 200
	// maxNamed limits the counters of which a process remembers that it has recorded their names.
	maxNamed = 10_000
)

// counterKey is the key of the counter that numbers a group.
func counterKey(group string) string { return groupFact("counter", group) }

// failedKey is the key of the last number of a group whose handler has failed.
func failedKey(group string) string { return groupFact("failed", group) }

// formerKey is the key of the counter that a stopped group had.
func formerKey(group string) string { return groupFact("former", group) }

func groupFact(name, group string) string {
	sum := sha256.Sum256([]byte(group))
	return factPrefix + name + "/" + hex.EncodeToString(sum[:16])
}

// selectDone is a subquery for the value of a row. Its arguments are the consumer and the key.
func (s *Store) selectDone() string { return "(SELECT done FROM " + s.groups + whereGroup + ")" }

// put sets the value of a row, and locks it.
func (s *Store) put(q *sqldb.Tx, consumer, key string, value int64) {
	q.Exec(s.insertNew(groupsTable, "?, ?, ?, now()"), consumer, key, value)
	q.Exec("UPDATE "+s.groups+" SET done = ?, sweep_at = now()"+whereGroup, value, consumer, key)
}

// rules read the place of a message.
type rules struct{ group, number inbox.Key }

func (c Config) rules() (rules, error) {
	group, groupErr := inbox.ParseKey(cmp.Or(c.Group, "header:"+GroupHeader))
	number, numberErr := inbox.ParseKey(cmp.Or(c.Number, "header:"+NumberHeader))
	return rules{group, number}, errors.Join(wrap("Group", groupErr), wrap("Number", numberErr))
}

// record stores how the consumer reads and counts numbers, for operators' tools.
func (c *consumer) record(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()

	text := url.Values{"group": {c.group.String()}, "number": {c.number.String()}}.Encode()
	return c.db.Write(ctx, func(q *sqldb.Tx) error {
		c.put(q, c.Consumer, firstKey, c.first) // its lock keeps other instances from the pieces
		before, known := c.recorded(q, c.Consumer)
		if known && before.Group == c.group.String() && before.Number == c.number.String() {
			return nil
		}

		from, to := within(rulesKey)
		q.Exec("DELETE FROM "+c.groups+whereKeys, c.Consumer, from, to)
		for _, key := range pieces(rulesKey, text) {
			c.put(q, c.Consumer, key, 0)
		}
		return nil
	})
}

const whereKeys = " WHERE consumer = ? AND group_key >= ? AND group_key < ?"

// within returns the range of the keys that begin with a prefix, which ends with a slash.
func within(prefix string) (from, to string) { return prefix, strings.TrimSuffix(prefix, "/") + "0" }

// pieces returns keys that have an ASCII text.
func pieces(prefix, text string) (keys []string) {
	for part := range slices.Chunk([]byte(text), piece) {
		keys = append(keys, fmt.Sprintf("%s%04d%s", prefix, len(keys), part))
	}
	return keys
}

// recorded returns Group and Number of a consumer. They are not known if only older releases have run it.
func (s *Store) recorded(q *sqldb.Tx, consumer string) (c Config, known bool) {
	text := ""
	from, to := within(rulesKey)
	q.Each(func(scan func(...any)) {
		var key string
		scan(&key)
		text += key[min(len(key), len(rulesKey+"0000")):]
	}, "SELECT group_key FROM "+s.groups+whereKeys+" ORDER BY group_key", consumer, from, to)

	values, err := url.ParseQuery(text)
	return Config{Group: values.Get("group"), Number: values.Get("number")}, err == nil && text != ""
}

// noteCounter records the name of a counter whose producer has KeepSent: after a restore, it may have forgotten the stream.
func (t *turn) noteCounter(ctx context.Context) {
	if t.counter == unnamed || t.header(wire.HeaderFirstTime) == "" {
		return
	}

	t.mu.Lock()
	known := t.named[t.counter]
	if t.named == nil || len(t.named) > maxNamed {
		t.named = make(map[counter]bool)
	}
	t.named[t.counter] = true
	t.mu.Unlock()
	if known {
		return
	}

	err := t.alone(ctx, func(q *inboxTx) {
		for _, key := range pieces(nameKey(t.counter), url.QueryEscape(t.header(CounterHeader))) {
			q.Exec(t.insertNew(groupsTable, "?, ?, ?, now()"), sqldb.UTF8(t.Consumer), sqldb.UTF8(key), int64(t.counter))
		}
	})
	if err != nil { // the next message tries again
		t.mu.Lock()
		delete(t.named, t.counter)
		t.mu.Unlock()
	}
}

func nameKey(c counter) string { return fmt.Sprintf("%s%016x/", namesKey, int64(c)) }

// counterNames returns what noteCounter has recorded.
func (s *Store) counterNames(q *sqldb.Tx, consumer string) (names []string) {
	texts := make(map[int64]string)
	from, to := within(namesKey)
	q.Each(func(scan func(...any)) {
		var key string
		var hash int64
		scan(&key, &hash)
		texts[hash] += key[min(len(key), len(nameKey(0)+"0000")):]
	}, "SELECT group_key, done FROM "+s.groups+whereKeys+" ORDER BY group_key", consumer, from, to)

	for _, text := range texts {
		if name, err := url.QueryUnescape(text); err == nil {
			names = append(names, name)
		}
	}
	return names
}
