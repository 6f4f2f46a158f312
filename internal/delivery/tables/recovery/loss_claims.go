package recovery

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// clockSlack allows for a column that rounds the time of a claim, and for the clock of another server.
const clockSlack = time.Minute

// allExist returns the condition that all claims of a sample exist.
func (w *LossWatch) allExist(sample []txn.Commit) string {
	byConsumer := make(map[string][]string)
	for _, c := range sample {
		byConsumer[c.Consumer] = append(byConsumer[c.Consumer], c.Key)
	}

	var conditions []string
	for consumer, keys := range byConsumer {
		slices.Sort(keys)
		keys = slices.Compact(keys) // a forgotten key can be committed again
		conditions = append(conditions, fmt.Sprintf("(%s) = %d", w.countClaims(consumer, keys), len(keys)))
	}
	slices.Sort(conditions) // one sample has one text

	return strings.Join(conditions, " AND ")
}

// countClaims selects how many of the keys have a claim. PostgreSQL gets one lookup for each key: with a list, it reads
// all claims of a consumer that its statistics do not know yet.
func (w *LossWatch) countClaims(consumer string, keys []string) string {
	from := " FROM " + w.table.Quoted + " WHERE consumer_name = " + w.literal(consumer)
	if w.db.MySQL() {
		list := make([]string, len(keys))
		for i, key := range keys {
			list[i] = w.literal(key)
		}
		return "SELECT count(*)" + from + " AND message_key IN (" + strings.Join(list, ", ") + ")"
	}

	var list []byte
	for i, key := range keys {
		if i > 0 {
			list = append(list, ',')
		}
		list = hex.AppendEncode(list, []byte(key))
	}

	return "SELECT count(*) FROM unnest(string_to_array('" + string(list) + "', ',')) AS sampled (digits) " +
		"WHERE (SELECT TRUE" + from + " AND message_key = " + sqldb.PostgresUTF8("decode(sampled.digits, 'hex')") + ")"
}

// literal writes every byte of a text in digits, so that no key can change the statement.
func (w *LossWatch) literal(text string) string {
	if w.db.MySQL() {
		return fmt.Sprintf("_utf8mb4 x'%x'", text)
	}

	return sqldb.PostgresUTF8(fmt.Sprintf("decode('%x', 'hex')", text))
}

// absent returns the commits whose claims a transaction does not see. commits must not be empty.
func (w *LossWatch) absent(q *sqldb.Tx, commits []txn.Commit) []txn.Commit {
	selects := make([]string, len(commits))
	for i, c := range commits {
		selects[i] = fmt.Sprintf("SELECT %d FROM %s WHERE consumer_name = %s AND message_key = %s",
			i, w.table.Quoted, w.literal(c.Consumer), w.literal(c.Key))
	}

	found := make(map[txn.Commit]bool)
	q.Each(func(scan func(...any)) {
		var i int
		scan(&i)
		found[commits[i]] = true
	}, strings.Join(selects, " UNION ALL "))

	return slices.DeleteFunc(slices.Clone(commits), func(c txn.Commit) bool { return found[c] })
}

// unexplained returns the missing commits that no purge, forget, rename or recorded restore accounts for. A deletion
// commits together with its record, so the claims must be read first. store is nil unless KeepSent is in use.
func (w *LossWatch) unexplained(q *sqldb.Tx, store *Store, missing []txn.Commit) []txn.Commit {
	left := slices.Clone(missing)
	if store != nil {
		r := store.RestoreIn(q)
		left = slices.DeleteFunc(left, func(c txn.Commit) bool { return r.Phase == Hold || r.Repeats(c.ProcessedAt) })
	}

	q.Each(func(scan func(...any)) {
		var name string
		var horizon time.Time
		scan(&name, sqldb.Micros{Into: &horizon})
		left = slices.DeleteFunc(left, func(c txn.Commit) bool {
			return c.Consumer == name && c.ProcessedAt.Before(horizon)
		})
	}, "SELECT "+q.Text("name")+", "+q.Time("horizon")+" FROM "+w.table.Schema+"sekali_consumers")

	q.Each(func(scan func(...any)) {
		var a driver.Action
		scan(&a.Action, &a.Consumer, &a.Key, &a.Detail, sqldb.Micros{Into: &a.At})
		former, renamed := audit.FormerName(a)
		left = slices.DeleteFunc(left, func(c txn.Commit) bool {
			removed := renamed && c.Consumer == former || c.Consumer == a.Consumer && wire.SameKey(c.Key, a.Key)
			return removed && c.ProcessedAt.Before(a.At.Add(clockSlack))
		})
	}, "SELECT action, "+q.Text("consumer")+", "+q.Text("message_key")+", "+q.Text("detail")+", "+q.Time("at")+
		" FROM "+w.table.Schema+"sekali_actions WHERE action IN ?", []string{audit.ActionForget, audit.ActionRename})

	return left
}
