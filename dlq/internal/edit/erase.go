package edit

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/retain"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Erase deletes the letters with this key and those that its message caused, in every state, with their history and
// their originals. The key can be in its original or its stored form. Claims stay, so a message that was
// processed does not run again, and so do the hashes by which copies of an edited or rekeyed letter are recognised.
// The audit log and the redrive runs keep a hash of the key, and lose what operators have typed about these letters.
// A message in a queue is not changed: if it dies, it is collected again.
// Package dlq/erase covers outboxes and calls, too.
func (l *Editor) Erase(ctx context.Context, key string, n inbox.Note) (deleted int64, err error) {
	defer store.Explainf(&err, "erase letters")
	if key == "" {
		return 0, query.ErrNoFilter
	}
	if err := store.CheckNote(n); err != nil {
		return 0, err
	}

	var found []*dead.Letter
	var caused []string
	for r, err := range query.Related(ctx, l.Table, key) {
		if err != nil {
			return 0, err
		}
		if r.Own || r.Caused {
			found = append(found, &dead.Letter{ID: r.Letter.ID})
			caused = append(caused, r.Letter.Key)
		}
	}

	keys := erasure.Of(key, caused...)
	n.Why = keys.Hide(n.Why)
	list := &store.Action{What: erasure.Action, Note: n, Detail: query.Filter{Key: keys.Hide(key)}.String()}

	// A key can be mentioned although its letters were purged.
	err = l.Write(ctx, func(q *store.Tx) error {
		hideInHistory(q, key)
		return eraseMentions(q, mentions{keys: keys})
	})
	if err != nil {
		return 0, err
	}

	for page := range slices.Chunk(found, store.PageSize) {
		var erased []int64
		line := list.Id
		err = l.Write(ctx, func(q *store.Tx) error {
			erased = nil
			var queues []string
			locked := q.Lock(page)
			senders := redrive.NewSenders(q, l.PublishTimeout)
			for _, letter := range locked {
				if err := senders.CheckIdle(letter); err != nil {
					return err
				}
				erased = append(erased, letter.ID)
				queues = append(queues, letter.Queue)
			}
			if len(erased) == 0 {
				return nil
			}

			mentions := mentionsOf(q, keys, erased)
			retain.Delete(q, erased)
			line = q.Act(list, int64(len(erased)))
			if err := redrive.EndOvertakenRuns(q, queues); err != nil {
				return err
			}
			return eraseMentions(q, mentions)
		})
		if err != nil {
			return deleted, err
		}
		list.Id = line
		deleted += int64(len(erased))
	}
	return deleted, nil
}
