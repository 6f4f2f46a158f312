package formats

import (
	"errors"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format8"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// redriveAll redrives each waiting letter with the CLI.
func redriveAll(t *testing.T, s *shop.Shop) {
	t.Helper()
	cmd := command(t, s.Database, "dlq", "redrive", "--all", "--why", "the cause is fixed", "--yes")
	cmd.Env = append(cmd.Env, "SEKALI_BROKER_URL="+s.URL)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("redrive: %v\n%s", err, out)
	}
}

func TestAServiceContinuesTheHandWiredConsumersOfFormat9(t *testing.T) {
	afterMigrate(t, handWired9, func(t *testing.T, r recording, base *shop.Shop) {
		r.compareView(t, base.View())
		s := format9.OpenSuccessor(t, base)
		r.loadServiceQueues(t, base)
		stop := s.Run()

		var effects []string
		for _, queue := range format9.HandWired {
			s.AwaitEffects(queue + " retried")
			effects = append(effects, queue+" done: 1", queue+" retried: 2", queue+" collected: 1", queue+" uncollected: 1",
				queue+" last: 1")
		}
		s.AwaitRows(2*len(format9.HandWired), "SELECT id FROM sekali_dead_letters")
		redriveAll(t, base)

		for _, queue := range format9.HandWired {
			s.AwaitEffects(queue+" collected", queue+" uncollected")
			for _, fate := range []string{"done", "retried", "collected", "uncollected", "last"} { // all but the last are copies
				s.Send(queue, format9.Job{ID: queue + " " + fate})
			}
			s.AwaitEffects(queue + " last")
		}
		stop()

		want(t, "effects and their attempts", sorted(s.Column(t, "SELECT concat(id, ': ', attempt) FROM applied")), sorted(effects))
		want(t, "letters that wait again", s.Column(t, "SELECT message_key FROM sekali_dead_letters WHERE state = 'waiting'"), nil)
	})
}

func TestBodiesInPartsOfFormat9RunWhole(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecordingOn(t, parts9, []string{"mysql"}, func(t *testing.T, r recording) {
		base := shop.Open(t, r.loadTables(t))
		base.Connect(shop.VirtualHost)
		s := format9.OpenArchive(t, base)
		r.compareView(t, s.ArchiveView())

		stop := s.Run()
		s.AwaitEffects("behind")
		want(t, "effects before the redrive", sorted(s.Column(t, "SELECT id FROM applied")), []string{"behind", "retried"})
		redriveAll(t, base)
		s.AwaitEffects("dead", "edited")
		s.AwaitRows(0, "SELECT id FROM sekali_queued UNION ALL SELECT owner_id FROM sekali_queued_parts")
		stop()

		var effects []string
		for _, job := range []format9.Job{{ID: "behind"}, format9.LargeJob("dead"), {ID: "edited"}, format9.LargeJob("retried")} {
			effects = append(effects, job.ID+" "+job.Digest())
		}
		want(t, "effects and their digests", sorted(s.Column(t, "SELECT concat(id, ' ', digest) FROM applied")), effects)
	})
}

func TestAServiceOnAnExchangeOfFormat9Continues(t *testing.T) {
	afterMigrate(t, exchange9, func(t *testing.T, r recording, base *shop.Shop) {
		s := format9.OpenOnExchange(t, base)
		r.compareView(t, s.ExchangeView())
		checkRepeatedForms(t, s)
		const subscriptions = "SELECT topic FROM sekali_subscriptions"
		recorded := sorted(s.Column(t, subscriptions))

		s.Fault = func(id string, _ int) error {
			if id == "failing retried" {
				return service.Permanent(errors.New("the last error"))
			}
			return nil
		}
		stop := s.Run()

		s.AwaitEffects("after retried") // only the handler of the stored routing key causes it
		s.AwaitRows(1, "SELECT id FROM sekali_dead_letters WHERE message_key = 'failing retried'")
		failed := newest(t, base, "failing retried")
		want(t, "attempts of the retry", failed.Attempts, 3)
		testkit.Says(t, failed.FirstError, "the first error")
		_, err := s.Letters.Discard(t.Context(), dlq.Filter{IDs: []int64{failed.ID}}, shop.Note)
		shop.Must(t, err)

		redriveAll(t, base)
		s.AwaitEffects("after cause", "parked", "gzipped")
		s.Route(format9.Placed, format9.Job{ID: "cause"}.Message())
		s.Route(format9.Paid, format9.Job{ID: "done"}.Message())
		s.Route(format9.Paid, format8.GzippedSale("gzipped", "alias of gzipped"))
		s.Route(format9.Paid, format9.Job{ID: "last"}.Message())
		s.AwaitEffects("last")
		stop()

		want(t, "effects", sorted(s.Column(t, "SELECT id FROM applied")),
			[]string{"after cause", "after retried", "cause", "done", "gzipped", "last", "parked", "retried"})
		want(t, "letters that wait again", s.Column(t, "SELECT message_key FROM sekali_dead_letters WHERE state = 'waiting'"), nil)
		want(t, "subscriptions", sorted(s.Column(t, subscriptions)), recorded)
	})
}

// checkRepeatedForms submits the recorded forms again. The repeat of a change of letters completes that action, so it must
// find the recorded line of the audit log. The repeat of a pause must be refused, although the consumer has been resumed.
func checkRepeatedForms(t *testing.T, s *format9.Service) {
	form := shop.Note

	form.ID = format9.ParkForm
	_, err := s.Letters.Park(t.Context(), s.Named("parked"), form)
	shop.Must(t, err)
	lines, err := private.Of(s.Letters).ActionsOf(t.Context(), form.ID)
	shop.Must(t, err)
	want(t, "lines of the repeated form", len(lines), 1)
	_, err = s.Letters.Reopen(t.Context(), s.Named("parked"), shop.Note)
	shop.Must(t, err)

	form.ID = format9.PauseForm
	_, err = s.Inbox.Change(t.Context(), format9.Inbound, inbox.Change{Paused: new(true)}, form)
	if !errors.Is(err, sqldb.ErrRepeated) {
		t.Fatalf("pause again: got %v; want a refusal of the repeat", err)
	}
}

// The event has only the hash of its cause's key.
func TestAnEventOfFormat9IsFoundByItsCause(t *testing.T) {
	afterMigrate(t, exchange9, func(t *testing.T, _ recording, base *shop.Shop) {
		var keys []string
		for relative, err := range private.Of(base.Letters).Related(t.Context(), "cause") {
			shop.Must(t, err)
			keys = append(keys, relative.Letter.Key)
		}

		if !slices.Contains(keys, "after cause") {
			t.Errorf("got the related letters %q; want the letter of the event", keys)
		}
	})
}
