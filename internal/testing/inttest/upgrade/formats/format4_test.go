package formats

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format4"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// openFormat4 compares the view, and restores the queues. The instance does not run yet.
func (r recording) openFormat4(t *testing.T, d shop.Database) *format4.Service {
	base := shop.Open(t, d)
	base.Connect(shop.VirtualHost)
	return r.openFormat4On(t, base)
}

// openFormat4On is openFormat4 for a shop that is connected.
func (r recording) openFormat4On(t *testing.T, base *shop.Shop) *format4.Service {
	s := format4.Open(t, base)
	r.compareView(t, s.View())

	r.loadServiceQueues(t, base)
	s.Repaired = true
	return s
}

func TestKeptMessagesAndResponsesOfFormat4Continue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, kept4, continueKept)
}

func continueKept(t *testing.T, r recording, d shop.Database) {
	s := r.openFormat4(t, d)
	const callKey = "SELECT call_key FROM sekali_calls WHERE consumer = 'only-transport'"
	derived := s.Column(t, callKey)
	stop := s.Run()
	checkResponses(t, s)

	s.SendVersions(0, 1)
	s.Write(format4.Moves, format4.Event{Name: "moved", Version: 4})
	s.Write(format4.Parcels, format4.Event{Name: "parcel"})
	s.Sell("processed")
	wanted := []string{
		"processed 0", "retried 0", "unsent 0", "due 0", "parcel 0", "moved 1", "moved 2", "moved 3", "moved 4",
		"from zero 0", "from zero 1", "from zero 2",
	}
	for _, request := range format4.Requests {
		wanted = append(wanted, "POST "+request.Key+" 0")
	}
	awaitEffects(t, s, wanted)
	checkNewCalls(t, s)

	// A call whose row a restore has lost gets the key that the release derived.
	_, err := private.Of(s.App.Inbox()).Forget(t.Context(), shop.Claim("only-transport", "only-transport"), shop.Note)
	shop.Must(t, err) // without its record, the running service may report a lost commit
	s.Forget("only-transport")
	s.Publish("only-transport", format3.Plain("only-transport"))
	s.AwaitRows(len(format4.Calls), "SELECT id FROM sekali_calls WHERE state = 'done'")
	want(t, "derived key of a call", s.Column(t, callKey), derived)

	s.AwaitRows(2, "SELECT id FROM sekali_sent WHERE event_id IN ('unsent', 'due')")

	// Only the lost sale is replayed: claims, receipts and the dead letter account for the others.
	c, service := s.Services()
	c.Consumer = format4.Sales.Name
	results, err := replay.Replay(t.Context(), c, replay.Options{Intact: true}, shop.Note, service)
	shop.Must(t, err)
	want(t, "replayed sales", results[0].Replayed, 1)
	wanted = append(wanted, "lost 0")
	awaitEffects(t, s, wanted)

	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
	stop()
	want(t, "effects", sorted(s.Applied()), sorted(wanted))
	want(t, "dead letters", s.Column(t, "SELECT message_key FROM sekali_dead_letters"), []string{"dead"})
	checkEventIDs(t, s, append([]string{"processed", "retried", "unsent", "due", "lost"}, format4.Calls...))
}

func TestRecoveryOfFormat4Continues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecording(t, recovering4, continueRecovery)
}

func continueRecovery(t *testing.T, r recording) {
	d := r.loadTables(t)
	s := r.openFormat4(t, d)
	stop := s.Run()
	awaitEffects(t, s, []string{"retried 0"})
	want(t, "effects during the recovery", sorted(s.Applied()), []string{"processed 0", "retried 0"})

	c, service := s.Services()
	restore := replay.Recovery{Restored: []string{"shop"}, At: restoredAt(t, d), Wait: time.Minute}
	hasMarkToAccept := slices.Contains([]string{recovering6, recovering7, recovering8, recovering9}, r.release)
	if hasMarkToAccept {
		log := new(testkit.Log)
		c.Logger = log.Logger()
		if replay.Recover(t.Context(), c, restore, shop.Note, service) == nil {
			t.Error("the recovery has succeeded although events were sent late")
		}
		testkit.Says(t, log.String(), "newer events may have overtaken them")
		restore.Skip = []string{"overtaken"}
	}
	shop.Must(t, replay.Recover(t.Context(), c, restore, shop.Note, service))
	awaitEffects(t, s, []string{"deferred 0"})

	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
	stop()
	want(t, "restores", s.Column(t, "SELECT phase FROM sekali_restores"), []string{"done"})
	want(t, "effects", sorted(s.Applied()), []string{"deferred 0", "processed 0", "retried 0"})
	checkEventIDs(t, s, []string{"deferred", "processed", "retried"})
}

// restoredAt returns the time of the recorded restore.
func restoredAt(t *testing.T, d shop.Database) time.Time {
	store, err := recovery.Open(t.Context(), d.DB)
	shop.Must(t, err)
	restore, err := store.Restore(t.Context())
	shop.Must(t, err)
	return restore.At
}

func awaitEffects(t *testing.T, s *format4.Service, wanted []string) {
	t.Helper()
	for _, effect := range wanted {
		shop.Await(t, "the effect "+effect, func() bool { return slices.Contains(s.Applied(), effect) })
	}
}

// checkResponses wants the stored response for each retry, and a refusal for another request with its key.
func checkResponses(t *testing.T, s *format4.Service) {
	respelled := strings.NewReplacer(
		`{"item":"kopi ☕","price":1.50}`, `{ "price": 1.5, "item": "kopi \u2615" }`,
		"price=1.50&item=kopi", "item=kopi&price=1.50", "boundary=b", "boundary=other", "--b", "--other")

	for _, first := range format4.Requests {
		res := s.Post(format4.Request{
			Key: first.Key, MediaType: respelled.Replace(first.MediaType), Body: respelled.Replace(first.Body),
		})
		status := http.StatusCreated
		switch first.Key {
		case "erased":
			want(t, "status of the erased response", res.Code, http.StatusGone)
			continue
		case "declined":
			status = http.StatusPaymentRequired
		}

		want(t, "status of "+first.Key, res.Code, status)
		want(t, "body of "+first.Key, res.Body.String(), first.Body)
		want(t, first.Key+" is replayed", res.Header().Get("Idempotent-Replayed"), "true")
		for name, values := range format4.ResponseHeader {
			want(t, name+" of "+first.Key, res.Header()[name], values)
		}

		first.Body = "other"
		want(t, "another request with the key "+first.Key, s.Post(first).Code, http.StatusUnprocessableEntity)
	}
}

// checkNewCalls wants each open call to end as its setting says.
func checkNewCalls(t *testing.T, s *format4.Service) {
	s.AwaitRows(len(format4.Calls), "SELECT id FROM sekali_calls WHERE state = 'done'")
	want(t, "requests", sorted(s.Column(t, "SELECT name FROM requests")),
		[]string{"find-by", "may-repeat", "may-repeat", "one-request", "one-request", "only-transport"})

	keys := s.Column(t, "SELECT DISTINCT sent_key FROM requests WHERE name = 'one-request'")
	want(t, "keys of the repeated request", len(keys), 1)
}

// checkEventIDs wants one event ID for each name, also where a handler has run again after a restore.
func checkEventIDs(t *testing.T, s *format4.Service, names []string) {
	byID := map[any]string{}
	for _, p := range s.Take(format4.Events.Name) {
		var e format3.Event
		shop.Must(t, json.Unmarshal(p.Body, &e))
		byID[p.Headers["event_id"]] = e.Name
		if e.Name == "retried" || e.Name == "deferred" {
			want(t, "tenant of "+e.Name, p.Headers["tenant"], any("north"))
		}
	}

	want(t, "events", slices.Sorted(maps.Values(byID)), sorted(names))
}

// atItsTime is a recorded history, read at the time of its last write.
type atItsTime struct {
	history.Store

	rows []history.Row
	now  time.Time
}

func (h atItsTime) ReadHistory(context.Context) (history.Stored, error) {
	return history.Stored{Now: h.now, Rows: h.rows}, nil
}

func historyAt(t *testing.T, s *shop.Shop, now time.Time) *history.Recorder {
	stored := atItsTime{now: now}
	for _, consumer := range s.Column(t, "SELECT consumer FROM sekali_history") {
		row := history.Row{Consumer: consumer}
		query := "SELECT buckets, errors FROM sekali_history WHERE consumer = '" + consumer + "'"
		shop.Must(t, s.DB.QueryRow(query).Scan(&row.Buckets, &row.Errors))
		stored.rows = append(stored.rows, row)
	}
	return history.New(stored, "", "", slog.Default())
}

func TestHistoryOfFormat4IsReadable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecording(t, kept4, func(t *testing.T, r recording) {
		r.backdated = false // the buckets have their times in binary
		s := shop.Open(t, r.loadTables(t))
		today, err := history.Read(t.Context(), inboxlink.Of(s.Inbox).History, history.Day)
		shop.Must(t, err)
		if len(today.Instances) != 1 || today.Instances[0].Service != "shop" {
			t.Fatalf("got the instances %+v; want one of the shop", today.Instances)
		}

		then := historyAt(t, s, today.Instances[0].Seen)
		for _, span := range []history.Span{history.Hour, history.Day} {
			report, err := history.Read(t.Context(), then, span)
			shop.Must(t, err)

			var counts history.Counts
			var texts []string
			for _, consumer := range report.Consumers {
				for _, bucket := range consumer.Buckets {
					counts.Add(bucket.Counts)
				}
			}
			for _, failure := range report.Consumers[format4.Sales.Name].Errors {
				texts = append(texts, failure.Cause+": "+failure.Text)
			}
			want(t, "counts", counts, history.Counts{Processed: 11, Duplicate: 1, Failed: 6, FirstFailed: 6, Dead: 1})
			want(t, "errors", sorted(texts), []string{"handler: busy", "rejected: no such item"})
		}
	})
}
