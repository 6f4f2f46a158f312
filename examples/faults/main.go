// Faults is a shop in one process. It needs no server: the database is SQLite, and the broker runs in the
// same process. Three services handle each order: payment, stock and confirmation. The payment handler also
// publishes an event, and a fourth service ships the order (shop.go). Meanwhile, this goes wrong (broker.go):
//
//   - The producer sends a third of the orders twice.
//   - Two instances of the stock service get every order at the same time.
//   - Consumers "crash" between commit and ack, so the broker delivers the order again.
//   - For one order, that happens again and again, until the broker makes a dead letter of it.
//   - The payment service does not know a currency. These orders become dead letters, too.
//   - One message cannot be read.
//
// In the evening, the payment service is fixed, and the dead letters are sent again (letters.go). Only those that
// were never processed are sent. The message that cannot be read comes back.
//
// Then the program counts. It exits with status 1 if an order was lost or took effect twice, or if a dead letter is
// left that can be processed.
package main

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
)

func main() {
	asJSON := flag.Bool("json", false, "print one JSON object instead of the table")
	orders := flag.Int("orders", 60, "how many orders to sell")
	flag.Parse()
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the failures are on purpose, and the report counts them
	if *orders < 3 {
		fmt.Fprintln(os.Stderr, "faults: -orders must be 3 or more")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r, err := sell(ctx, *orders)
	if err != nil {
		fmt.Fprintln(os.Stderr, "faults:", err)
		os.Exit(1)
	}
	if err := r.print(os.Stdout, *asJSON); err != nil {
		fmt.Fprintln(os.Stderr, "faults: print the report:", err)
		os.Exit(1)
	}
	if !r.correct() {
		os.Exit(1)
	}
}

// sell runs the shop for a day, in a temporary folder.
func sell(ctx context.Context, orders int) (report, error) {
	dir, err := os.MkdirTemp("", "sekali-faults-")
	if err != nil {
		return report{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	s, err := openShop(ctx, filepath.Join(dir, "shop.db"), orders)
	if err != nil {
		return report{}, err
	}
	defer func() { _ = s.close() }()
	if err := s.day(ctx); err != nil {
		return report{}, err
	}
	return s.check(ctx)
}
