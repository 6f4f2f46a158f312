package dlq_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// diedWithAlias stores a letter whose key is its event ID. Earlier releases missed that header, and took the message ID.
func (r *rig) diedWithAlias(key, alias string) *dlq.Letter {
	r.Helper()
	return r.store(delivered(queue+".dlq", &inbound.AMQP{
		Headers:    map[string]any{"Event_Id": key, wire.HeaderConsumer: queue, wire.HeaderQueue: queue},
		Properties: inbound.Properties{MessageID: alias},
		Body:       []byte("x"),
	}))
}

func TestRetentionKeepsTheAliasOfAnOpenLetter(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		waiting, closed := r.diedWithAlias("e1", "m1"), r.diedWithAlias("e2", "m2")
		for _, key := range []string{"m1", "m2", "m3"} {
			r.process(key, "x")
		}
		_, err := r.letters.Discard(r.Context(), dlq.Filter{IDs: []int64{closed.ID}}, note)
		r.must(err)
		r.exec(r.of.aged)

		_, err = private.Of(r.letters).Retain(r.Context(), retention.Config{})
		r.must(err)
		if r.claimed("m2") || r.claimed("m3") {
			r.Error("claims stay that no open letter needs")
		}
		r.verdict(waiting.ID, dlq.Processed, "same content")
	})
}

// Without its link, the alias of another event would pass for the letter's own claim.
func TestRetentionKeepsTheLinkOfAnAlias(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		// These are the rows of storage format 8 for the key e1 with the alias m.
		own := inbox.Claim{Consumer: queue, Key: "e1", Fingerprint: inbox.Fingerprint([]byte("x"))}
		alias := own
		alias.Key = "m"
		ownLink, markLink := keyalias.LinkOf(own), keyalias.LinkOf(alias)
		ownLink.Fingerprint = []byte("\xa3m")
		markLink.Fingerprint = []byte("\xa1e1")
		for _, row := range []inbox.Claim{own, alias, ownLink, markLink} {
			_, err := r.box.Do(r.Context(), row, func(context.Context) error { return nil })
			r.must(err)
		}
		waiting := r.diedWithAlias("e2", "m")
		r.exec(r.of.aged)

		got, err := private.Of(r.letters).Retain(r.Context(), retention.Config{})
		r.must(err)
		if deleted := got.Claims["main"][queue]; deleted != 2 || !r.claimed("m") {
			r.Errorf("%d rows are deleted, want the other event's key and its link", deleted)
		}
		r.verdict(waiting.ID, dlq.Unknown, "no claim")
	})
}

func TestNeedsSeesAliasesOfLettersThatComeDuringAPurge(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		needs := r.letters.Needs(inbox.Consumer{Name: queue})
		claims, want := []inbox.Claim{{Key: "m0"}, {Key: "m1"}, {Key: "m2"}}, make([]bool, 3)

		for i, claim := range claims {
			stay, err := needs(r.Context(), claims)
			r.must(err)
			if !slices.Equal(stay, want) {
				r.Errorf("step %d: %v, want %v", i, stay, want)
			}
			r.diedWithAlias(fmt.Sprint("e", i), claim.Key)
			want[i] = true
		}
	})
}

func TestNeedsSeesAKeyThatIsSentDuringAPurge(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.diedWithAlias("e", "m")
		needs := r.letters.Needs(inbox.Consumer{Name: queue})

		for _, want := range []bool{false, true} {
			stay, err := needs(r.Context(), []inbox.Claim{{Key: "given"}})
			r.must(err)
			if stay[0] != want {
				r.Errorf("the claim stays: %v, want %v", stay[0], want)
			}
			r.exec("UPDATE sekali_dead_letters SET state = 'sending', sent_key = 'given'")
		}
	})
}
