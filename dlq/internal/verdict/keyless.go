package verdict

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
)

// explainNoKey completes the judgement on a letter without a key.
func (j *Judgement) explainNoKey(l *dead.Letter, c *dead.Registered) {
	j.grounds.Keyless, j.Why = c, "no key: "+l.NoKey
	if ConsumerFindsKey(j) {
		j.Why += "; after a redrive, the consumer's own function looks for the key: if it finds none, redrive the " +
			"letter as new"
	}
}

// ConsumerFindsKey reports whether a letter has no key, and only its consumer can apply the key rule.
func ConsumerFindsKey(j *Judgement) bool {
	return j.grounds.Keyless != nil && j.grounds.Keyless.KeyError != nil
}

// findLookalikes sets FirstLetter for letters without a key that have the original body of a letter which got its key by
// an edit. That proves nothing, so the operator decides.
func findLookalikes(ctx context.Context, l *store.Table, c *dead.Registered, judged map[*dead.Letter]*Judgement) error {
	var keyless []*dead.Letter
	for _, one := range lettersByID(judged) {
		if judged[one].grounds.Keyless != nil {
			keyless = append(keyless, one)
		}
	}
	if len(keyless) == 0 {
		return nil
	}

	recorded := false
	err := l.Read(ctx, func(q *store.Tx) { recorded = arrivedKeys(q, c.Consumer, []string{""}, "")[""] })
	if err != nil || !recorded {
		return err
	}
	arrivals, err := arrivalsOf(ctx, l, keyless, c)
	if err != nil {
		return err
	}

	return l.Read(ctx, func(q *store.Tx) {
		for _, one := range keyless {
			j := judged[one]
			v := arrivals[one.ID].version()
			if q.One([]any{&j.FirstLetter}, "SELECT letter_id FROM sekali_letter_identities WHERE consumer_name IN ? AND "+
				"(arrived_bucket = ? OR arrived_bucket = ? AND arrived_fingerprint = ?) AND letter_id <> ? LIMIT 1",
				dead.Names(c.Consumer), v.bodyBucket(), v.keyHash, store.NotNil(v.prints.Fingerprint), one.ID) {
				j.Why = fmt.Sprintf("no key, and it may be a copy of letter %d, which had this body and was edited and sent", j.FirstLetter)
			}
		}
	})
}

// FindLateKeys applies the present key rules to letters that died without a key. After a rule was corrected, a
// letter's own key would hide that it is a copy of another letter, or of a processed message.
func FindLateKeys(ctx context.Context, l *store.Table, page []*dead.Letter, judged []Judgement) error {
	var keyless []*dead.Letter
	byID := make(map[int64]*Judgement)
	for i, one := range page {
		if one.State == dead.Waiting && judged[i].grounds.Keyless != nil {
			keyless, byID[one.ID] = append(keyless, one), &judged[i]
		}
	}

	return l.EachLoaded(ctx, store.WithBody, keyless, func(one *dead.Letter) error {
		j := byID[one.ID]
		j.grounds.LateKey, _ = j.grounds.Keyless.KeyOf(&dead.Death{Letter: *one})

		return nil
	})
}
