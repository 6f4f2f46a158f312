// Pipeline sends orders through three services on RabbitMQ and PostgreSQL. Each service has its own
// database, and an outbox in it. Shipping asks a courier for a label:
//
//	orders -> stock -> shipping -> mail
//	                     |
//	                  courier
//
// services.go has the services. All other files start them in two processes each, kill these with SIGKILL
// while they work, and count: each order must have one reservation, one label, one shipment and one mail.
//
//	scripts/services up && eval "$(scripts/services env)"
//	go run -C tools/stress/pipeline . -messages 5000 -kill 40 -restart-broker
//
// The courier can promise less, or there can be less in stock:
//
//	go run -C tools/stress/pipeline . -messages 2000 -kill 40 -courier search
//	go run -C tools/stress/pipeline . -messages 2000 -kill 40 -courier nothing
//	go run -C tools/stress/pipeline . -messages 5 -kill 0 -stock 1 -courier nothing
//
// If it promises nothing, a call that was interrupted needs an operator. The example counts these calls, and the
// requests that were open. There are a few more calls than requests: a process can also die right before a
// request, or after its answer and before the commit.
//
// The services can share PgBouncer with another busy client:
//
//	go run -C tools/stress/pipeline . -messages 1000 -kill 20 -pgbouncer -body 9000 -driver pgx
//
// To see its metrics as the dashboard shows them, as in docs/dashboards/pipeline.svg, and one order as a trace over all services:
//
//	go run -C tools/stress/pipeline . -observe /tmp/dashboard.svg -messages 3000 -kill 12 -courier nothing
//
// It ends with 1 if an order was lost, took effect twice, or arrived with another body.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

type options struct {
	messages, kills int
	pieces          int    // in stock
	courier         string // see couriers
	body            int    // bytes of the note of an order
	driver          string // of database/sql; empty is lib/pq
	pgbouncer       bool
	restartBroker   bool
	observe         string // a file for the dashboard; empty without metrics and traces
	verbose         bool
	timeout         time.Duration
	bar             *fleet.Progress
}

func main() {
	if !fleet.RunChild(runChild) {
		os.Exit(parent())
	}
}

// parent returns the exit code.
func parent() int {
	var o options
	flag.IntVar(&o.messages, "messages", 300, "how many orders to sell")
	flag.IntVar(&o.kills, "kill", 2, "how many times to kill a process while it works")
	flag.IntVar(&o.pieces, "stock", math.MaxInt32, "how many pieces there are to sell")
	flag.StringVar(&o.courier, "courier", "keys", "what the courier promises: it knows idempotency keys (keys), its labels can be searched (search), or nothing")
	flag.IntVar(&o.body, "body", 0, "how many `bytes` to add to each order")
	flag.StringVar(&o.driver, "driver", "postgres", "the services' database driver: postgres (lib/pq) or pgx")
	flag.BoolVar(&o.pgbouncer, "pgbouncer", false, "connect the services through PgBouncer, beside another busy client")
	flag.BoolVar(&o.restartBroker, "restart-broker", false, "restart RabbitMQ once, through scripts/services")
	flag.StringVar(&o.observe, "observe", "", "collect metrics and traces, draw the dashboard into this SVG `file`, and print the trace of one order; needs the program prometheus")
	flag.DurationVar(&o.timeout, "timeout", 10*time.Minute, "when to give up")
	flag.BoolVar(&o.verbose, "v", false, "show what the services log")
	asJSON := flag.Bool("json", false, "print one JSON object instead of the table")
	flag.Parse()
	const ordersAKill = 50 // or the work is over before
	if flag.NArg() > 0 || o.kills < 0 || o.messages < 1 || o.messages < o.kills*ordersAKill {
		fmt.Fprintf(os.Stderr, "pipeline: -messages must be positive, and at least %d for each -kill; there are no other arguments\n", ordersAKill)
		return 2
	}
	if _, ok := couriers[o.courier]; !ok || o.pieces < 0 {
		fmt.Fprintln(os.Stderr, "pipeline: -courier must be keys, search or nothing, and -stock must not be negative")
		return 2
	}
	if o.driver != "postgres" && o.driver != "pgx" || o.body < 0 {
		fmt.Fprintln(os.Stderr, "pipeline: -driver must be postgres or pgx, and -body must not be negative")
		return 2
	}
	o.bar = fleet.NewProgress(3*o.messages, *asJSON)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	r, err := sell(ctx, o)
	if err == nil {
		err = r.print(os.Stdout, *asJSON)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "pipeline:", err)
	}
	if err != nil || !r.holds(o.kills) {
		return 1
	}
	return 0
}

// report is the result of a run.
type report struct {
	Orders            int      `json:"orders"`
	Effects           []string `json:"effects"`
	Lost              int      `json:"lost"`
	Doubled           int      `json:"doubled"`
	ForeignBodies     int      `json:"foreign_bodies"`
	Kills             int      `json:"kills"`
	KillsBeforeDelete int      `json:"kills_between_commit_and_delete"` // of a row of the outbox
	KillsInCalls      int      `json:"kills_in_calls"`
	OpenCalls         int      `json:"open_calls"`    // from the delivery of a message to the commit of the answer, at a kill or a restart of the courier
	OpenRequests      int      `json:"open_requests"` // the part of them in which a request had no answer yet
	Uncertain         int      `json:"uncertain"`
	UncertainBefore   int      `json:"uncertain_before_request"`
	UncertainAfter    int      `json:"uncertain_after_answer"` // and before its commit
	FirstUncertain    string   `json:"first_uncertain,omitempty"`
	FirstLetter       string   `json:"first_dead_letter,omitempty"` // its reason
	Labels            int      `json:"labels"`
	Restarts          []string `json:"restarts"`
	Seconds           float64  `json:"seconds"`
	Trace             string   `json:"trace,omitempty"` // of one order, as a tree
	Problem           string   `json:"problem,omitempty"`
}

func (r report) holds(kills int) bool {
	return r.Lost == 0 && r.Doubled == 0 && r.ForeignBodies == 0 && r.Kills >= kills && r.Problem == "" && r.Uncertain <= r.OpenCalls
}

func (r report) print(w io.Writer, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(w).Encode(r)
	}
	_, err := fmt.Fprintf(w, `%d orders, a third of them sent twice: %s, %d labels
%d processes killed, %d of them after the commit of a message and before its row was deleted
%d were killed while they called the courier; with its restarts, %d requests got no answer
%d calls need an operator; %d of them were interrupted just before the request, and %d between its answer and the commit
lost %d, doubled %d, in %.1f s %s
`, r.Orders, strings.Join(r.Effects, ", "), r.Labels, r.Kills, r.KillsBeforeDelete, r.KillsInCalls, r.OpenRequests, r.Uncertain, r.UncertainBefore, r.UncertainAfter, r.Lost, r.Doubled, r.Seconds, r.Problem)
	if r.ForeignBodies > 0 {
		fmt.Fprintf(w, "%d messages arrived with another body\n", r.ForeignBodies)
	}
	if r.Trace != "" {
		fmt.Fprintf(w, "\nthe last order, as one trace:\n\n%s", r.Trace)
	}
	return err
}
