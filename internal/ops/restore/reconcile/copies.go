package reconcile

import (
	"bytes"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ContentOf returns the hash of a message's content, in the form of the values of Lost.Events.
func (c *Comparison) ContentOf(m *Kept) string {
	return string(identity.Prints{Content: identity.ContentPrint(c.view(m), false)}.Value())
}

// Conflicts reports whether a message has a claim with other content. It is false if a fingerprint func has made the
// claim's hash, because only the consumer can call that func.
func (c *Comparison) Conflicts(m *Kept) bool {
	claimed := m.prints.Value()
	byBody := !bytes.Equal(claimed, m.prints.Fingerprint)

	return byBody && string(claimed) != c.ContentOf(m)
}

// WalkCopies visits the messages that share their key with other content, and whose own arrival nothing shows. Compare
// takes one claim or dead letter for all of them. intact says that the consumer's database was not restored.
func (c *Comparison) WalkCopies(ctx context.Context, intact bool, visit func(page []*Kept) error) error {
	contested, err := c.contestedKeys(ctx)
	if err != nil || len(contested) == 0 {
		return err
	}
	look := &lookup{Comparison: c}
	if err := look.readLetters(ctx); err != nil {
		return err
	}

	return c.Walk(ctx, func(page []*Kept) error {
		return visit(slices.DeleteFunc(page, func(m *Kept) bool {
			letterAt := time.UnixMicro(look.letters[look.letterHash('k', m.Key)].changed)
			return !contested[m.Key] || m.rekeyed || copyHasArrived(m, letterAt, c.Site.Restore.At, intact)
		}))
	})
}

// copyHasArrived reports whether a copy needs no replay. letterAt is the last change of the dead letter with its key.
func copyHasArrived(m *Kept, letterAt, restoredAt time.Time, intact bool) bool {
	hasLetter := !letterAt.Before(m.LocalAt)
	if intact {
		return hasLetter
	}

	// A letter from after the restore comes from the replay, which has sent only one of the copies.
	inBackup := hasLetter && letterAt.Before(restoredAt)

	return inBackup || m.FirstTime().After(restoredAt)
}

// contestedKeys returns the keys of which it finds two contents.
func (c *Comparison) contestedKeys(ctx context.Context) (map[string]bool, error) {
	contested := make(map[string]bool)
	firstBodies := make(map[uint64]uint64) // from the hash of a key to the hash of a body

	err := c.Walk(ctx, func(page []*Kept) error {
		for _, m := range page {
			key := maphash.String(c.seed, m.Key)
			body := maphash.Bytes(c.seed, m.Message.Payload)

			first, seen := firstBodies[key]
			differs := first != body
			if !seen {
				firstBodies[key] = body

				// The message that made the claim may have expired, or be of another producer.
				claimIsOlder := m.State == Processed && m.claimed.Before(m.FirstTime().Add(-maxSkew))
				differs = claimIsOlder && !bytes.Equal(m.prints.Fingerprint, inbox.Fingerprint(m.Message.Payload))
			}
			if differs && m.Key != "" {
				contested[m.Key] = true
			}
		}
		return nil
	})

	return contested, err
}
