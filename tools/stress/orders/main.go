// Orders is a shop on RabbitMQ and PostgreSQL. Its processes are killed while they work. Two services, stock and
// mail, handle each order, with several processes each. The producer sends a third of the orders twice, dies once,
// and begins again. The servers restart, if you want that. Then the program counts: each order must have taken one
// piece out of the stock, and have one mail and one claim for each service. No dead letter may be left.
//
//	scripts/services up && eval "$(scripts/services env)"
//	go run -C tools/stress/orders . -messages 5000 -kill 10
//
// With -poison, the stock service has a bug at first, so that some orders become dead letters. After the fix, they
// are sent again (letters.go).
//
// With -adopt, the services have a hand-written table of handled events at first. They move to Sekali one process
// after the other, while orders come and processes are killed (byhand.go, adopting.go, adopt.go).
//
// With -batch, the handlers take many orders at once (batch.go).
//
// The program ends with 1 if an order was lost or took effect twice. consumer.go has the services. The other files
// have the shop around them, and what goes wrong.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

func main() {
	if !fleet.RunChild(runChild) {
		os.Exit(parent())
	}
}

// parent returns the exit code.
func parent() int {
	var o options
	flag.IntVar(&o.messages, "messages", 1000, "how many orders to sell")
	flag.IntVar(&o.kills, "kill", 5, "how many times to kill a consumer while it works")
	flag.IntVar(&o.poison, "poison", 0, "how many orders become dead letters, until the service is fixed")
	flag.BoolVar(&o.restartBroker, "restart-broker", false, "restart RabbitMQ once, through scripts/services")
	flag.BoolVar(&o.restartDB, "restart-db", false, "restart PostgreSQL once, through scripts/services")
	flag.BoolVar(&o.adopt, "adopt", false, "begin with a hand-written table of handled events, and switch to the inbox under load")
	flag.BoolVar(&o.batch, "batch", false, "handle many orders in one transaction")
	flag.StringVar(&o.driver, "driver", "pq", "pq or pgx, both through database/sql")
	flag.IntVar(&o.processes, "processes", 2, "how many processes each service has")
	flag.DurationVar(&o.timeout, "timeout", 3*time.Minute, "when to give up")
	flag.BoolVar(&o.verbose, "v", false, "show what the services log")
	asJSON := flag.Bool("json", false, "print one JSON object instead of the table")
	flag.Parse()
	if err := o.check(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "orders:", err)
		return 2
	}
	o.bar = fleet.NewProgress(o.messages*len(handlers), *asJSON)

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	r, err := sell(ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "orders:", err)
		return 1
	}
	if err := r.print(os.Stdout, *asJSON); err != nil {
		fmt.Fprintln(os.Stderr, "orders: print the report:", err)
		return 1
	}
	if !r.correct() {
		return 1
	}
	return 0
}

// options of a run.
type options struct {
	messages, kills, processes int
	poison                     int
	restartBroker, restartDB   bool
	adopt, batch               bool
	driver                     string
	timeout                    time.Duration
	verbose                    bool
	bar                        *fleet.Progress
}

// driverNames of database/sql.
var driverNames = map[string]string{"pq": "postgres", "pgx": "pgx"}

// ordersAKill is the number of orders that are needed to find a process at work.
const ordersAKill = 20

// ordersAPoison is the number of orders among which one may fail. If all messages fail, the consumer stops.
const ordersAPoison = 5

// ordersAStep is the number of orders that are needed for one step with -adopt.
const ordersAStep = 10

func (o options) check(args []string) error {
	var errs []error
	if len(args) > 0 {
		errs = append(errs, fmt.Errorf("unknown argument %q", args[0]))
	}
	if driverNames[o.driver] == "" {
		errs = append(errs, fmt.Errorf("-driver is %q: must be pq or pgx", o.driver))
	}
	if o.messages < 1 || o.processes < 1 || o.kills < 0 || o.timeout <= 0 {
		errs = append(errs, errors.New("-messages, -processes and -timeout must be positive, -kill must not be negative"))
	}
	if o.messages < o.kills*ordersAKill {
		errs = append(errs, fmt.Errorf("-messages is %d: %d kills need at least %d", o.messages, o.kills, o.kills*ordersAKill))
	}
	if o.poison < 0 || o.messages < o.poison*ordersAPoison {
		errs = append(errs, fmt.Errorf("-poison is %d: must not be negative, and at most one in %d of -messages", o.poison, ordersAPoison))
	}
	if o.adopt && o.poison > 0 {
		errs = append(errs, errors.New("-adopt does not work with -poison: the hand-written services have no dead letters"))
	}
	if o.adopt && o.batch {
		errs = append(errs, errors.New("-adopt does not work with -batch: the hand-written services handle one order at a time"))
	}
	if o.adopt && (o.restartBroker || o.restartDB) {
		errs = append(errs, errors.New("-adopt does not work with restarts: the hand-written services end with the connection"))
	}
	if o.adopt && o.messages < o.adoptSteps()*ordersAStep {
		errs = append(errs, fmt.Errorf("-messages is %d: -adopt has %d steps, and needs at least %d", o.messages, o.adoptSteps(), o.adoptSteps()*ordersAStep))
	}
	return errors.Join(errs...)
}
