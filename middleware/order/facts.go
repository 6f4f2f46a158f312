package order

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The table of positions also has rows with facts about a consumer and its groups. Their keys begin with a control
// character, which no stored group has. Older releases never read them, and take them along in a rename.
const (
	factPrefix = "\x01"
	// firstKey has the first number of the consumer's groups.
	firstKey = factPrefix + "first"
	// Keys from rulesKey to rulesEnd have the rules for group and number, in pieces.
	rulesKey, rulesEnd = factPrefix + "rules/", factPrefix + "rules0"
	rulesPiece         = 200
)

// counterKey is the key of the counter that numbers a group.
func counterKey(group string) string { return groupFact("counter", group) }

// failedKey is the key of the last number of a group whose handler has failed.
func failedKey(group string) string { return groupFact("failed", group) }

func groupFact(name, group string) string {
	sum := sha256.Sum256([]byte(group))
	return fmt.Sprintf("%s%s/%x", factPrefix, name, sum[:16])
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

		q.Exec("DELETE FROM "+c.groups+whereRules, c.Consumer, rulesKey, rulesEnd)
		for i, piece := range slices.Collect(slices.Chunk([]byte(text), rulesPiece)) {
			c.put(q, c.Consumer, fmt.Sprintf("%s%04d%s", rulesKey, i, piece), 0)
		}
		return nil
	})
}

const whereRules = " WHERE consumer = ? AND group_key >= ? AND group_key < ?"

// recorded returns Group and Number of a consumer. They are not known if only older releases have run it.
func (s *Store) recorded(q *sqldb.Tx, consumer string) (c Config, known bool) {
	text := ""
	q.Each(func(scan func(...any)) {
		var key string
		scan(&key)
		text += key[min(len(key), len(rulesKey+"0000")):]
	}, "SELECT group_key FROM "+s.groups+whereRules+" ORDER BY group_key", consumer, rulesKey, rulesEnd)

	values, err := url.ParseQuery(text)
	return Config{Group: values.Get("group"), Number: values.Get("number")}, err == nil && text != ""
}
