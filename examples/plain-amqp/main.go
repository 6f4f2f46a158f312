// Plain-amqp replaces a loop on amqp091-go with a service. before.go has a loop as many services have it: it books
// payments in PostgreSQL, and acknowledges them. after.go has the idempotent service on the same queue.
//
//	scripts/services up && eval "$(scripts/services env)"
//	go run ./examples/plain-amqp            # after
//	go run ./examples/plain-amqp -before    # before
//
// A producer sends a third of the payments twice, and one that cannot be read. Again and again, the channel dies
// between the write and the ack, as when a connection breaks. Then the program counts: each payment must have
// one booking, the queue must be empty, and the payment that cannot be read must be a dead letter. If not, the
// program exits with status 1. With -before, it always does.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
)

func main() { os.Exit(start()) }

func start() int {
	var o options
	flag.IntVar(&o.payments, "payments", 300, "how many payments to send")
	flag.BoolVar(&o.before, "before", false, "run the loop without Sekali")
	flag.Parse()
	if o.payments < 50 {
		fmt.Fprintln(os.Stderr, "plain-amqp: -payments must be 50 or more: the channel dies after every 25")
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r, err := run(ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "plain-amqp:", err)
		return 1
	}
	if err := r.print(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "plain-amqp: print the report:", err)
		return 1
	}
	if !r.correct() {
		return 1
	}
	return 0
}

type options struct {
	payments int
	before   bool
}

// run uses a database and queues of its own.
func run(ctx context.Context, o options) (*report, error) {
	s, err := openShop(ctx)
	if err != nil {
		return nil, err
	}
	defer s.close()
	sent, err := s.send(ctx, o.payments)
	if err != nil {
		return nil, fmt.Errorf("send payments: %w", err)
	}

	consume := s.serve
	if o.before {
		consume = s.consume
	}
	if err := consume(ctx); err != nil {
		return nil, err
	}
	return s.check(ctx, o.payments, sent)
}
