package main

import (
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// TestMain runs the processes of the example, because they are this test binary, too.
func TestMain(m *testing.M) {
	if fleet.RunChild(runChild) {
		return
	}
	os.Exit(m.Run())
}

func TestEveryOrderTakesEffectOnceAlthoughProcessesAreKilled(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	n := testkit.Size(120, 400)
	for _, driver := range testkit.Size([]string{"pq"}, []string{"pq", "pgx"}) {
		t.Run(driver, func(t *testing.T) {
			r, err := sell(t.Context(), options{messages: n, kills: 3, processes: 2, driver: driver, timeout: 100 * time.Second})
			if err != nil {
				t.Fatal(err)
			}
			if !r.correct() || r.Kills != 3 || r.ProducerKills != 1 {
				t.Errorf("an invariant is broken: %+v", r)
			}
			if r.Claims != 2*n || r.Published < n+(n+2)/3 || r.Duplicates == 0 {
				t.Errorf("the story is not the one that was to be told: %+v", r)
			}
		})
	}
}

// Whatever happens to the connection, each service handles the order once.
func TestServicesHandleAnOrderOnce(t *testing.T) {
	const seed = tables + "; INSERT INTO stock VALUES ('item-00', 10)"
	for name := range handlers {
		for _, batch := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, batches %t", name, batch), func(t *testing.T) {
				setUp := func(app *service.App, _ *sql.DB) http.Handler {
					addHandler(app, name, settings{Batch: batch})
					return nil
				}
				shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, seed, service.Config{Name: name}, setUp)
				shop.Deliver(t, servicetest.Send(placed, order{ID: 0, Item: "item-00"}), servicetest.Send(placed, order{ID: 1, Item: "item-00"}))
			})
		}
	}
}

// The number of gifts is right, and they are spread.
func TestGiftsAreSpreadOverTheOrders(t *testing.T) {
	for _, c := range []struct{ messages, gifts int }{{1000, 0}, {1000, 20}, {1000, 200}, {101, 7}, {5, 1}} {
		n, last := 0, -1
		for id := range c.messages {
			if !newOrder(id, c.messages, c.gifts).Gift {
				continue
			}
			if n > 0 && id-last < c.messages/c.gifts {
				t.Errorf("%v: %d and %d are gifts", c, last, id)
			}
			n, last = n+1, id
		}
		if n != c.gifts {
			t.Errorf("%v: %d gifts", c, n)
		}
	}
}

func TestOptionsThatCannotWorkAreRefused(t *testing.T) {
	good := options{messages: 100, processes: 1, driver: "pq", timeout: time.Minute}
	if err := good.check(nil); err != nil {
		t.Errorf("refused: %v", err)
	}
	for name, bad := range map[string]func(o *options){
		"no driver":           func(o *options) { o.driver = "mysql" },
		"no messages":         func(o *options) { o.messages = 0 },
		"no processes":        func(o *options) { o.processes = 0 },
		"too little for kill": func(o *options) { o.kills = 6 },
		"too little to adopt": func(o *options) { o.adopt = true },
		"too much poison":     func(o *options) { o.poison = 21 },
		"negative poison":     func(o *options) { o.poison = -1 },
		"adopt and poison":    func(o *options) { o.messages, o.adopt, o.poison = 1000, true, 1 },
		"adopt and batch":     func(o *options) { o.messages, o.adopt, o.batch = 1000, true, true },
		"adopt and restart":   func(o *options) { o.messages, o.adopt, o.restartDB = 1000, true, true },
	} {
		o := good
		bad(&o)
		if o.check(nil) == nil {
			t.Errorf("%s: not refused", name)
		}
	}
}

// The report names a lost and a doubled order.
func TestBrokenBooksAreReported(t *testing.T) {
	r := report{Orders: 10, Kills: 1}
	r.judge([]book{{service: "stock", effects: 10, lost: 1, doubled: 1, claims: 10}, {service: "mail", effects: 10, claims: 9, letters: 1}}, 2)
	if r.correct() || r.Lost != 1 || r.Doubled != 1 || r.DeadLetters != 1 || len(r.Problems) != 5 {
		t.Errorf("report: %+v", r)
	}
}

// The report names a dead letter that is missing, was not sent, or is left.
func TestBrokenBooksOfLettersAreReported(t *testing.T) {
	good := report{Orders: 10, Poison: 2, DeadLetters: 2, Redriven: 2}
	for name, spoil := range map[string]func(r *report){
		"correct":  func(*report) {},
		"missing":  func(r *report) { r.DeadLetters = 1 },
		"not sent": func(r *report) { r.Redriven = 1 },
		"left":     func(r *report) { r.Left = 1 },
	} {
		r := good
		spoil(&r)
		r.judge([]book{{service: "stock", effects: 10, claims: 10}, {service: "mail", effects: 10, claims: 10}}, 0)
		if r.correct() != (name == "correct") {
			t.Errorf("%s: %q", name, r.Problems)
		}
	}
}
