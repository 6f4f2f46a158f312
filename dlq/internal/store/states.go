package store

import (
	"fmt"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
)

// FindIdentity locks the letter with an identity. It returns 0 if there is none.
func (q *Tx) FindIdentity(identity string) (id int64) {
	q.One([]any{&id}, "SELECT id FROM sekali_dead_letters WHERE identity = ? FOR UPDATE", identity)
	return id
}

// Facts are the columns that each death changes.
func Facts(d *dead.Death) []Field {
	return []Field{
		{"message_key", d.Key}, {"no_key", d.NoKey}, {"fingerprint", d.Fingerprint}, {"guessed", d.FingerprintGuessed},
		{"reason", d.Reason}, {"error_text", d.Error}, {"kind", d.Kind}, {"shape", d.Shape}, {"attempts", d.Attempts},
		{"first_failure", d.FirstFailure}, {"died_at", d.DiedAt}, {"claimed_at", d.ClaimedAt}, {"envelope", d.Envelope},
		{"key_memo", d.KeyMemo},
	}
}

// Wait sets a letter to waiting, together with other fields. If another letter of the same claim
// waits already, it is merged into that one.
func (q *Tx) Wait(id int64, identity string, fields []Field) (merged int64) {
	if identity != "" {
		if merged = q.FindIdentity(identity); merged != 0 && merged != id {
			merged, identity = q.FindOfType(merged, identity, q.Envelope(id, fields))
		}
		if merged != 0 && merged != id {
			q.Exec("UPDATE sekali_dead_letters SET state = ?, identity = NULL, merged_into = ?, changed_at = now() WHERE id = ?", dead.Resolved, merged, id)
			return merged
		}
		fields = append(fields, Field{"identity", identity})
	}
	q.Update(id, append(fields, Field{"state", dead.Waiting}, Field{"merged_into", 0}, Field{"changed_at", Now}))
	return 0
}

// MergedText is what the history says of a letter that was merged into another.
func MergedText(id int64) string { return fmt.Sprintf("letter %d of the same claim waits", id) }

// Close sets letters to a state in which they do not wait, together with other fields: each UPDATE of a row writes to all
// indexes. A letter without a key keeps its identity, so that copies find it.
func (q *Tx) Close(to dead.State, ids []int64, fields ...Field) {
	if len(ids) == 0 {
		return
	}

	set, args := assignments(append([]Field{{"state", to}}, fields...))
	q.Exec("UPDATE sekali_dead_letters SET "+set+", identity = CASE WHEN message_key = '' THEN identity ELSE NULL END, "+
		"changed_at = now() WHERE id IN ?", append(args, ids)...)
}
