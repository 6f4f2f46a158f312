//go:build !race

package costs

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// operatorRows is the most rows of a queue or table that a bounded read takes.
	operatorRows   = 5000
	operatorTables = "processed_messages, sekali_queued, sekali_outbox, sekali_outbox_later, sekali_sent, sekali_dead_letters"
)

// desk is a stopped shop that an operator looks at, so only the operator's work is counted. Its web console reads with
// the same functions as the CLI.
type desk struct {
	*shop

	processedKey string
	lastRedriven int64
}

// A job is an operator's piece of work. Its growth is the declared factor of its round trips and reads.
type job struct {
	name   string
	do     func(*desk)
	growth counts
}

var (
	statusJob  = job{"status", (*desk).status, counts{1, 1}}
	explainJob = job{"explain", (*desk).explain, counts{1, 1}}
	retriesJob = job{"the list of retries", listing("/retries"), counts{1, 1}}
	ownJob     = job{"the retries of a consumer", listing("/retries?consumer=handler0"), counts{1, 1}}
	timersJob  = job{"the list of timers", listing("/timers"), counts{1, 1}}
	redriveJob = job{"a redrive", (*desk).redrive, counts{1, 1}}
)

func (j job) growing(trips, reads int) job {
	j.growth = counts{trips, reads}
	return j
}

func TestOperatorsCostsDoNotGrowWithRows(t *testing.T) {
	testkit.FullOnly(t)
	const factor = 10
	type stage struct {
		name string
		fill func(*desk)
		jobs []job
	}
	stages := []stage{
		{"retries, claims, timers and kept events", (*desk).addKept, []job{
			statusJob, explainJob, retriesJob, ownJob, timersJob,
			// Only all rows prove that nothing is known about a key.
			{"explain of an unknown key", (*desk).explainUnknown, counts{1, factor}},
		}},
		// No index separates timers from the outbox's retries by due time, or those retries by queue. Here the other two
		// lists are searches, which only their budget of time limits.
		{"blocked lanes and a stuck outbox", (*desk).addBacklogs, []job{statusJob, explainJob, retriesJob}},
		// Each open letter needs an operator, who acts on the exact number of each kind.
		{"letters", (*desk).addLetters, []job{statusJob.growing(1, factor), explainJob, redriveJob}},
	}

	for _, driver := range drivers {
		for _, statistics := range testkit.Size([]string{"analysed"}, []string{"analysed", "analysed while empty"}) {
			t.Run(driver+"/"+statistics, func(t *testing.T) {
				t.Parallel()
				small := newDesk(t, driver, 1, operatorRows)
				large := newDesk(t, driver, 1, factor*operatorRows)

				for _, stage := range testkit.Size(stages[:1], stages) {
					for _, d := range []*desk{small, large} {
						stage.fill(d)
						if statistics == "analysed" {
							d.analyseTables(operatorTables)
						}
					}
					t.Log("beside " + stage.name)
					compareJobs(t, small, large, stage.jobs...)
				}

				small.page("/", "at least", `href="./?full=1"`)
				small.page("/?full=1", `data-refresh="live?full=1"`, "5\u202f001 retrying")
				small.page("/key?key="+small.processedKey, "Partial answer", "full=1")
			})
		}
	}
}

func TestAStatusDoesNotReadTheEntriesOfBulkActions(t *testing.T) {
	t.Parallel()
	const entries = 30_000 // a comparison reads the newest 10,000

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t, driver, 1, entries)
			add := func(condition string) counts {
				d.exec("INSERT INTO sekali_actions (at, who, why, action, consumer, message_key, detail) " +
					"SELECT now(), 'ada', 'a gap', 'order release', 'handler0', concat(n), '' FROM numbers WHERE " + condition)
				d.analyseTables("sekali_actions")
				return d.cost(statusJob)
			}

			small := add("n <= 10000")
			large := add("n > 10000")
			t.Logf("%+v, then %+v", small, large)
			if large.reads > small.reads+small.reads/5 {
				t.Error("status reads more of a longer audit log")
			}
		})
	}
}

func TestOperatorsCostsDoNotGrowWithHandlers(t *testing.T) {
	const handlers = 50
	for _, driver := range testkit.Size(nil, drivers) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			small := newDesk(t, driver, 1, 10)
			large := newDesk(t, driver, handlers, 10)
			small.addLetters()
			large.addLetters()

			// status and explain have a line for each consumer, and a redrive finds its letter's consumer in the registry.
			compareJobs(t, small, large,
				statusJob.growing(1, handlers), explainJob.growing(1, handlers), redriveJob.growing(1, handlers))
		})
	}
}

func TestAnOrdersHistoryCostsTheSameAmongMoreClaims(t *testing.T) {
	orderJob := job{"explain of an order", func(d *desk) { d.page("/key?key=1234", "1234|paid", "order.paid|1234") }, counts{1, 1}}
	for _, driver := range drivers {
		for _, statistics := range testkit.Size([]string{"analysed"}, []string{"analysed", "analysed while empty"}) {
			t.Run(driver+"/"+statistics, func(t *testing.T) {
				t.Parallel()
				var desks []*desk
				for _, claims := range []int{10_000, testkit.Size(50_000, 1_000_000)} {
					d := newDesk(t, driver, 2, claims/4)
					d.addOrders()
					if statistics == "analysed" {
						d.analyseTables("processed_messages")
					}
					desks = append(desks, d)
				}

				compareJobs(t, desks[0], desks[1], orderJob)
			})
		}
	}
}

// addOrders adds four claims for each number. One consumer has the order first in its keys, and the other one second.
func (d *desk) addOrders() {
	d.exec("UPDATE sekali_consumers SET key_rule = 'join(json:/a, json:/b)'")
	for _, claim := range []string{
		"'handler0', concat(n, '|placed')", "'handler0', concat(n, '|paid')",
		"'handler1', concat('order.placed|', n)", "'handler1', concat('order.paid|', n)",
	} {
		d.exec("INSERT INTO processed_messages (consumer_name, message_key, processed_at) SELECT " + claim + ", now() FROM numbers")
	}
}

func compareJobs(t *testing.T, small, large *desk, jobs ...job) {
	for _, j := range jobs {
		base := small.cost(j)
		got := large.cost(j)
		t.Logf("%s: %+v, then %+v", j.name, base, got)

		limit := counts{flat * j.growth.trips * base.trips, flat * j.growth.reads * base.reads}
		if !got.within(limit) {
			t.Errorf("%s: want at most %+v", j.name, limit)
		}
	}
}

// cost takes the cheapest of several runs, each with a new console, which remembers nothing.
func (d *desk) cost(j job) counts {
	least := counts{math.MaxInt, math.MaxInt}
	for range 2 {
		d.reopen()
		cost := d.measure(func() { j.do(d) })
		least.trips = min(least.trips, cost.trips)
		least.reads = min(least.reads, cost.reads)
	}

	return least
}

// poison is the payload that becomes a dead letter at once.
const poison = "4"

// openDesk returns a desk whose shop still runs. Its messages have no lanes.
func openDesk(t *testing.T, driver string, handlers int) *desk {
	d := &desk{shop: newShop(t, driver, handlers), processedKey: watermill.NewUUID()}
	d.reopen()
	d.analyseTables(operatorTables)

	d.pubSub = newPubSub()
	d.app.Publisher("default", d.pubSub)
	router, err := d.app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	d.must(err)
	for n := range handlers {
		router.AddConsumerHandler(fmt.Sprint("handler", n), fmt.Sprint("topic", n), d.pubSub, func(msg *message.Message) error {
			if string(msg.Payload) == poison {
				return service.Permanent(errors.New("the order has no address"))
			}
			return d.handle(msg)
		})
	}
	d.must(d.app.Start(d.Context()))

	return d
}

// newDesk leaves one real row of each kind, and the numbers with which to copy them so many times.
func newDesk(t *testing.T, driver string, handlers, rows int) *desk {
	d := openDesk(t, driver, handlers)
	d.event()
	d.must(d.pubSub.Publish(busy.Name, message.NewMessage(d.processedKey, []byte(succeeds))))
	d.send(neverWorks)
	d.send(poison)
	d.setTimer(24 * time.Hour)
	testkit.Until(d, "the letter", func() bool { return d.count("SELECT count(*) FROM sekali_dead_letters") == 1 })
	d.awaitNone("sekali_queued WHERE topic LIKE '%.dlq'")
	d.reopen()
	d.addNumbers(rows)

	return d
}

func (d *desk) reopen() {
	first := d.app == nil
	if !first {
		d.must(d.app.Close())
	}

	database := pginbox.Database(d.pool, pginbox.Config{})
	if d.driver == mysql {
		database = mysqlinbox.Database(d.pool, mysqlinbox.Config{})
	}
	config := service.Config{Name: "shop", Migrate: first, Keep: 30 * service.Day, KeepSent: service.Day, Logger: d.log.Logger()}
	config.AllowLoss = service.LossOnRestart
	config.Router.Stack.Delays = []time.Duration{time.Hour}

	app, err := service.Open(d.Context(), database, service.Watermill, config)
	d.must(err)
	d.Cleanup(func() { app.Close() })
	d.app = app
}

// copyFirst copies the first row of a table once for each number n. It gives the changed columns new values.
func (d *desk) copyFirst(table, same, changed, values string) {
	d.exec(fmt.Sprintf("INSERT INTO %[1]s (%[2]s, %[3]s) SELECT %[2]s, %[4]s "+
		"FROM (SELECT %[2]s FROM %[1]s ORDER BY id LIMIT 1) AS model, numbers", table, same, changed, values))
}

func (d *desk) addKept() {
	const content = "event_id, uuid, metadata, payload, "
	d.exec("INSERT INTO processed_messages (consumer_name, message_key, processed_at) " +
		"SELECT 'handler0', concat(n), now() FROM numbers")
	d.copyFirst("sekali_queued", content+"topic, created_at, broker, behind, due_at", "lane, lane_name", "md5(concat(n)), concat(n)")
	d.copyFirst("sekali_outbox_later", content+"topic, created_at, send_at, sekali_owner", "name", "concat(n)")
	d.copyFirst("sekali_sent", content+"broker, sent_at, keep_until", "topic", "'shipped'")
}

func (d *desk) addBacklogs() {
	const content = "topic, event_id, uuid, payload, created_at"
	d.copyFirst("sekali_queued", content+", broker", "metadata, behind, lane, lane_name", "'', 1, md5(concat(n)), concat(n)")
	d.copyFirst("sekali_outbox_later", content+", sekali_owner", "send_at, name, metadata",
		"created_at, '"+outboxrow.RetryName+"', '"+wire.HeaderAttempt+"=1'")
	d.exec("INSERT INTO sekali_outbox (topic, event_id, uuid, metadata, payload, created_at) " +
		"SELECT 'shipped', concat(n), '', '', '', now() FROM numbers")
}

func (d *desk) addLetters() {
	d.copyFirst("sekali_dead_letters", "state, queue, virtual_host, source, consumer_name, no_key, fingerprint, guessed, "+
		"body_print, reason, error_text, kind, shape, attempts, first_failure, died_at, collected_at, changed_at, seen, "+
		"redrives, run_id, sent_key, copy_of, merged_into, size, amqp, envelope, body, linked",
		"identity, message_key", "concat(n), concat('dead-', n)")
}

func (d *desk) page(path string, wants ...string) {
	operator := func(*http.Request) (string, error) { return "ada", nil }
	answer := httptest.NewRecorder()
	d.app.Handler(console.For(d.app, operator)).ServeHTTP(answer, httptest.NewRequestWithContext(d.Context(), http.MethodGet, path, nil))
	testkit.Says(d, answer.Body.String(), wants...)
}

func (d *desk) status()         { d.page("/", "handler0", "dead letter") }
func (d *desk) explain()        { d.page("/key?key="+d.processedKey, "<dd>processed") }
func (d *desk) explainUnknown() { d.page("/key?key=no-such-order", "not known") }

func listing(path string) func(*desk) {
	return func(d *desk) { d.page(path, "50 messages on this page", "Next page") }
}

func (d *desk) redrive() {
	d.lastRedriven++
	run, err := d.app.Letters().Redrive(d.Context(), confirmsAll{}, dlq.RedriveConfig{
		Filter: dlq.Filter{IDs: []int64{d.lastRedriven}},
		Note:   dlq.Note{Who: "ada", Why: "the address is fixed"}, AcceptUnknown: true,
	})
	d.must(err)
	if run.Sent != 1 {
		d.Fatalf("the run is %+v, want one sent letter", run)
	}
}

type confirmsAll struct{}

func (confirmsAll) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return make([]error, len(msgs))
}
