// Watermill-amqp is a service that stays on watermill-amqp, and whose messages take effect once. It has our
// marshaler, and middleware.Stack around its handlers. See start in shop.go.
//
//	scripts/services up && eval "$(scripts/services env)"
//	go run -C examples/more ./watermill-amqp
//
// The producer does not use Watermill. Its orders have an integer header, which the marshaler of watermill-amqp
// cannot read. It sends a third of them twice, and one order that cannot be read. Two instances of the service read
// the same queue. The ack of every fifth order is lost, as in a crash after the commit. Then the program counts. It
// ends with 1 if an order was lost or took effect twice.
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
	orders := flag.Int("orders", 200, "how many orders to sell")
	flag.Parse()
	if *orders < 10 {
		fmt.Fprintln(os.Stderr, "watermill-amqp: -orders must be 10 or more")
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r, err := sell(ctx, *orders)
	if err != nil {
		fmt.Fprintln(os.Stderr, "watermill-amqp:", err)
		return 1
	}
	if err := r.print(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "watermill-amqp: print the report:", err)
		return 1
	}
	if !r.correct() {
		return 1
	}
	return 0
}

// sell uses a database and queues of its own.
func sell(ctx context.Context, orders int) (*report, error) {
	s, err := openShop(ctx)
	if err != nil {
		return nil, err
	}
	defer s.close()
	sent, err := s.trade(ctx, orders)
	if err != nil {
		return nil, err
	}
	return s.check(ctx, orders, sent)
}
