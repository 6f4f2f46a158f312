package formats

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format8"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// callsWithAliases8 is the recording of shop/format8's Till with an open call in each state.
const callsWithAliases8 = release8 + "/calls"

func TestCopiesFindTheClaimsWithAliasesOfFormat8(t *testing.T) {
	afterMigrate(t, aliases8, checkClaimsWithAliases)
}

func checkClaimsWithAliases(t *testing.T, r recording, base *shop.Shop) {
	s := format8.OpenTill(t, base)
	r.compareView(t, s.View())
	testkit.Exec(t, s.DB, "DELETE FROM sekali_queued") // the outcome of a stored retry would pass for the outcome of a copy
	stop := s.Run()

	want(t, "both keys", s.Sell(format8.GzippedSale("both", "alias of both")), inbox.Duplicate)
	want(t, "both keys, sent with a new message ID", s.Sell(format8.GzippedSale("both", "new")), inbox.Duplicate)
	want(t, "only the old key", s.Sell(format8.GzippedSale("old", "only key of old")), inbox.Duplicate)
	want(t, "a spare row", s.Sell(format8.PlainSale("spare")), inbox.Duplicate)
	want(t, "the alias that made the spare necessary", s.Sell(format8.GzippedSale("first", "spare")), inbox.Duplicate)

	// The claim under the alias must not pass for one that has only the old key.
	_, err := private.Of(s.App.Inbox()).Forget(t.Context(), inbox.Claim{Consumer: format8.Sales, Key: "forgotten"}, shop.Note)
	shop.Must(t, err)
	want(t, "both keys, forgotten", s.Sell(format8.GzippedSale("forgotten", "alias of forgotten")), inbox.Processed)
	stop()

	want(t, "effects", s.Applied(), []string{"both", "first", "forgotten", "forgotten", "old", "spare"})
}

func TestRetriesAndACallUnderItsAliasOfFormat8Continue(t *testing.T) {
	afterMigrate(t, aliases8, continueRetriesWithAliases)
}

func continueRetriesWithAliases(t *testing.T, r recording, base *shop.Shop) {
	s := format8.OpenTill(t, base)
	sentKey := s.Column(t, "SELECT sent_key FROM requests")[0]

	s.Repaired = true
	r.loadServiceQueues(t, base)
	stop := s.Run()
	s.AwaitRows(1, "SELECT id FROM applied WHERE id = 'retried'")
	shop.Await(t, "the answer of the open call", func() bool { return s.Depth(format8.Receipts) > 0 })
	stop()

	want(t, "keys of the requests", s.Column(t, "SELECT sent_key FROM requests"), []string{sentKey, sentKey})
	want(t, "answers", takeBodies(base, format8.Receipts), []string{`{"id":"open"}`})
	want(t, "dead letters", s.Column(t, "SELECT message_key FROM sekali_dead_letters"), nil)
}

func TestOpenCallsOfFormat8KeepTheirCallKeys(t *testing.T) {
	afterMigrate(t, callsWithAliases8, continueOpenCalls)
}

func continueOpenCalls(t *testing.T, r recording, base *shop.Shop) {
	s := format8.OpenTill(t, base)
	r.compareView(t, s.View())
	s.Repaired = true
	stop := s.Run()

	open := map[string]amqp.Publishing{
		"both":  format8.GzippedSale("both", "alias of both"),  // under its alias, with a pointer
		"old":   format8.GzippedSale("old", "only key of old"), // under its alias alone
		"spare": format8.PlainSale("spare"),                    // under a spare
		"taken": format8.PlainSale("taken"),                    // under its key, which another event has since claimed
	}
	for id, p := range open {
		s.Charge(p, inbox.Processed)
		s.Charge(p, inbox.Duplicate)

		sent := s.Column(t, "SELECT sent_key FROM requests WHERE id = '"+id+"'")
		want(t, "keys of the requests of "+id, sent, []string{sent[0], sent[0]})
	}
	s.Charge(format8.GzippedSale("first", "spare"), inbox.Duplicate)
	s.Charge(format8.GzippedSale("second", "taken"), inbox.Duplicate)
	stop()

	want(t, "unfinished rows", s.Column(t, "SELECT message_key FROM sekali_calls WHERE state <> 'done'"), nil)
}
