package cli

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Each is one word, which no encoding of a header or a URL changes.
const (
	privateKey  = "orderlovelace"
	privateName = "Lestari"
)

// keptIdentities are the columns by which a resend is recognised.
var keptIdentities = []string{
	"processed_messages.message_key", "sekali_calls.message_key",
	"sekali_letter_identities.arrived_key", "sekali_letter_identities.arrived_bucket", "sekali_letter_identities.given_key",
	"sekali_letter_identities.sent_key", "sekali_letter_identities.sent_bucket",
}

func TestEraseLeavesOnlyClaimsAndIdentities(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := startCustomerShop(t, p)
		s.useEachFeature()
		s.operate()

		before := strings.Join(s.columnsWith(privateKey, privateName), " ")
		testkit.Says(t, before, "sekali_actions.why", "sekali_actions.detail", "sekali_actions.message_key",
			"sekali_letter_actions.why", "sekali_letter_actions.detail", "sekali_runs.details", "sekali_history.errors",
			"sekali_dead_letters.body", "sekali_dead_letter_events.why", "sekali_letter_originals.", "sekali_queued.payload",
			"sekali_outbox_later.name", "sekali_sent.payload", "sekali_order_held.", "sekali_responses.body", "sekali_calls.")

		history := inboxlink.Of(s.app.Inbox()).History
		history.Tally("stock").Fail(privateKey, false, "handler", errors.New("not yet written: "+privateName))
		erase := func(key string) result { return s.call("erase", key, "--yes", "--why", "ticket 881 about "+key) }
		erase(privateKey).wants(exitLeft, "is uncertain") // the booking was not resolved
		erase("web/" + privateKey).wants(exitDone)
		history.Flush(t.Context())

		if left := s.columnsWith(privateName); len(left) > 0 {
			t.Errorf("the name stays in %q", left)
		}
		for _, column := range s.columnsWith(privateKey) {
			if !slices.Contains(keptIdentities, column) {
				t.Errorf("the key stays in %s", column)
			}
		}
		s.call("explain", privateKey).wants(exitDone, "erase", "ticket 881", "forget")
		s.call("actions").wants(exitDone, "key=bystander", "a case like sha256:", "(erased)")
		s.call("dlq", "list", "--state", "parked").wants(exitDone, "bystander")

		s.send("placed", privateKey)
		s.send("placed", "later")
		s.awaitRows("processed_messages WHERE message_key = 'later'", 1)
		if runs := s.placed.Load(); runs != 2 {
			t.Errorf("two orders took effect %d times", runs)
		}
	})
}

// The digest that claims a step of an action has the key, and must outlast it.
func TestAFormThatIsRepeatedAfterAnEraseDoesNotActAgain(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		db, err := sqldb.Open(t.Context(), s.db, "sekali_actions")
		testkit.Must(t, err)
		submit := func(q *sqldb.Tx) error {
			q.Action(db.Schema, driver.Action{ID: "form", Who: "ada", Why: privateName, Action: "retry run", Key: privateKey})
			return nil
		}
		testkit.Must(t, db.Write(t.Context(), submit))
		s.call("erase", privateKey, "--yes", "--why", "ticket 881").wants(exitDone)

		if left := s.columnsWith(privateKey, privateName); len(left) > 0 {
			t.Errorf("the key or the name stays in %q", left)
		}
		if err := db.Write(t.Context(), submit); !errors.Is(err, sqldb.ErrRepeated) {
			t.Errorf("the repeat returns %v", err)
		}
		if entries, err := private.Of(s.box).ActionsOf(t.Context(), "form"); len(entries) != 1 {
			t.Errorf("the action has the entries %+v: %v", entries, err)
		}
	})
}

// columnsWith returns the columns, of all tables in the catalog, that contain one of the words.
func (s *shop) columnsWith(words ...string) []string {
	catalog := map[string]string{
		"SQLite":     "SELECT name FROM sqlite_master WHERE type = 'table'",
		"PostgreSQL": "SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema()",
		"MariaDB":    "SELECT table_name FROM information_schema.tables WHERE table_schema = database()",
	}
	var tables []string
	s.eachValue(catalog[s.place.name], func(_, table string) { tables = append(tables, table) })

	found := make(map[string]bool)
	for _, table := range tables {
		s.eachValue("SELECT * FROM "+table, func(column, value string) { //nolint:unqueryvet // a new column must be searched, too
			if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(value, word) }) {
				found[table+"."+column] = true
			}
		})
	}

	return slices.Sorted(maps.Keys(found))
}

func (s *shop) eachValue(query string, visit func(column, value string)) {
	rows, err := s.db.QueryContext(s.t.Context(), query)
	testkit.Must(s.t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	testkit.Must(s.t, err)

	values := make([]sql.NullString, len(columns))
	var into []any
	for i := range values {
		into = append(into, &values[i])
	}
	for rows.Next() {
		testkit.Must(s.t, rows.Scan(into...))
		for i, value := range values {
			visit(columns[i], value.String)
		}
	}
	testkit.Must(s.t, rows.Err())
}

type customerOrder struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// customerShop is a service with one consumer for each feature. All of them quote the customer's name carelessly.
type customerShop struct {
	*laneShop

	web    http.Handler
	placed atomic.Int64
}

func startCustomerShop(t *testing.T, p place) *customerShop {
	s := &customerShop{laneShop: newLaneShop(newShop(t, p), testkit.NewVirtualHost(t))}
	s.caller = s.withURL()
	database := map[string]inbox.Database{
		"SQLite":     sqliteinbox.Database(s.db, sqliteinbox.Config{}),
		"PostgreSQL": pginbox.Database(s.db, pginbox.Config{}),
		"MariaDB":    mysqlinbox.Database(s.db, mysqlinbox.Config{}),
	}[p.name]
	config := service.Config{Name: "shop", Migrate: true, KeepSent: service.Day, Logger: silent.Logger}
	config.Router.Stack = middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Hour}}

	var err error
	s.app, err = service.Open(t.Context(), database, s.broker, config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, s.app.Close()) })
	s.addHandlers()
	testkit.Must(t, s.app.Start(t.Context()))

	return s
}

func (s *customerShop) addHandlers() {
	app := s.app
	topic := func(name string) service.Topic[customerOrder] { return service.Topic[customerOrder]{Name: name} }
	byID := service.Options{Key: "json:/id"}
	inLanes := service.Options{Key: "json:/id", Lane: "json:/name", IndependentLanes: true}
	accept := func(context.Context, customerOrder) error { return nil }
	refuse := func(_ context.Context, o customerOrder) error {
		return inbox.Permanent(errors.New(o.Name + " is blocked"))
	}

	service.Handle(app, topic("placed"), func(ctx context.Context, o customerOrder) error {
		s.placed.Add(1)
		if o.ID != privateKey {
			return nil
		}
		tomorrow := time.Now().Add(service.Day)
		return errors.Join(
			topic("mails").Publish(ctx, app, o),
			topic("reminders").PublishAt(ctx, app, tomorrow, "remind-"+o.Name, o),
			topic("expiries").PublishAt(ctx, app, tomorrow, "expire-"+o.Name, o),
		)
	}, byID)
	service.Handle(app, topic("mails"), refuse, service.Options{})
	service.Handle(app, topic("invoices"), refuse, inLanes)
	service.Handle(app, topic("points"), accept, byID)
	service.Handle(app, topic("changes"), accept, service.Options{Key: "json:/id", Order: &service.OrderConfig{}})
	service.Handle(app, topic("stock"), func(_ context.Context, o customerOrder) error {
		return errors.New("no stock for " + o.Name)
	}, inLanes)

	for _, name := range []string{"charges", "bookings"} {
		service.HandleCall(app, topic(name), topic("mails"), func(_ context.Context, o customerOrder) (customerOrder, error) {
			return o, fmt.Errorf("ask about %s: %w", o.Name, io.ErrUnexpectedEOF)
		}, calls.Config{Timeout: 100 * time.Millisecond}, service.Options{Key: "json:/id", MaxAttempts: 1})
	}

	idempotent := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "web" }})
	s.web = idempotent(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "thank you, ", privateName) }))
}

// send publishes as a producer without Sekali. Only privateKey is an order of the customer.
func (s *customerShop) send(queue, key string) {
	name := "Smith"
	if key == privateKey {
		name = privateName
	}
	testkit.Must(s.t, s.raw.Publish("", queue, false, false, amqp.Publishing{
		Body:    fmt.Appendf(nil, `{"id":%q,"name":%q}`, key, name),
		Headers: amqp.Table{"customer": name, "sekali_group": "cart", "sekali_number": 2},
	}))
}

func (s *customerShop) useEachFeature() {
	for _, queue := range []string{"placed", "invoices", "points", "changes", "stock", "charges", "bookings"} {
		s.send(queue, privateKey)
	}
	s.send("invoices", "bystander")

	request := httptest.NewRequestWithContext(s.t.Context(), http.MethodPost, "/orders", nil)
	request.Header.Set("Idempotency-Key", privateKey)
	s.web.ServeHTTP(httptest.NewRecorder(), request)

	s.awaitRows("sekali_dead_letters", 5)
	s.awaitRows("sekali_order_held", 1)
	s.awaitRows("sekali_sent", 1)
	s.awaitRows("sekali_queued WHERE held_for IS NULL", 1)
	s.awaitRows("processed_messages WHERE consumer_name = 'points'", 1)
}

// operate acts as operators who write the key and the name wherever they can.
func (s *customerShop) operate() {
	act := func(args ...string) {
		s.t.Helper()
		s.call(append(args, "--why", privateName+" called about "+privateKey)...).wants(exitDone)
	}
	first := func(field string, args ...string) string {
		return fmt.Sprint(s.call(append(args, "--json")...).wants(exitDone).lines()[0][field])
	}

	act("timers", "cancel", "remind-"+privateName, "--yes")
	act("retries", "run", first("id", "retries", "list", "--key", privateKey, "--queue", "stock"))
	act("inbox", "forget", "points", privateKey)

	act("dlq", "edit", "--queue", "mails", "--set-header", "note="+privateName)
	act("dlq", "park", "--queue", "mails", "--error", privateName)
	s.call("dlq", "park", "--key", "bystander", "--why", "a case like "+privateKey).wants(exitDone)
	for _, flags := range [][]string{{"--error", privateName}, {"--key", privateKey}} {
		seen := first("seen", "dlq", "list", "--queue", "invoices", "--key", privateKey)
		s.call(slices.Concat([]string{"dlq", "redrive", "--queue", "invoices", "--yes", "--why", privateName}, flags)...)
		s.awaitRows("sekali_dead_letters WHERE state = 'waiting' AND consumer_name = 'invoices' AND seen > "+seen, 1)
	}

	answer := filepath.Join(s.t.TempDir(), "answer")
	testkit.Must(s.t, os.WriteFile(answer, fmt.Appendf(nil, `{"name":%q}`, privateName), 0o600))
	act("calls", "resolve", "--consumer", "charges", "--made", answer, "--yes")
	s.awaitRows("sekali_dead_letters WHERE consumer_name = 'mails'", 2)
	s.awaitRows("sekali_sent", 2)

	testkit.Until(s.t, "the retry has failed again", func() bool {
		return first("attempts", "retries", "list", "--key", privateKey, "--queue", "stock") != "1"
	})
	inboxlink.Of(s.app.Inbox()).History.Flush(s.t.Context())
}
