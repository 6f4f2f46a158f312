package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// report is the result of a run.
type report struct {
	Orders      int   `json:"orders"`
	Published   int64 `json:"published"`
	Deliveries  int64 `json:"deliveries"`
	Processed   int64 `json:"processed"`
	Duplicates  int64 `json:"duplicates"`
	DeadLetters int64 `json:"dead_letters"` // at the end of the day: one for each consumer and order that failed
	Redriven    int64 `json:"redriven"`     // dead letters that were sent again
	CameBack    int64 `json:"came_back"`    // and failed again
	Resolved    int64 `json:"resolved"`     // dead letters that were processed already, and so not sent
	Left        int64 `json:"left"`         // dead letters at the end
	Lost        int   `json:"lost"`
	Doubled     int   `json:"doubled"`

	books []book
}

// book counts what one consumer wrote to its table.
type book struct {
	name                   string
	effects, lost, doubled int
}

// correct reports whether no order was lost or doubled, and only the message that cannot be read is left, as one
// dead letter for each consumer.
func (r report) correct() bool {
	broken, undone := int64(len(consumers)), int64(foreign(r.Orders))
	return r.Lost == 0 && r.Doubled == 0 && r.Duplicates > 0 &&
		r.DeadLetters == undone+1+broken && r.Redriven == undone+broken && r.Resolved == 1 &&
		r.CameBack == broken && r.Left == broken
}

// check counts what the consumers wrote.
func (s *shop) check(ctx context.Context) (report, error) {
	r := report{
		Orders:      s.orders,
		Published:   s.published,
		Deliveries:  s.broker.deliveries.Load(),
		Processed:   s.outcomes[inbox.Processed].Load(),
		Duplicates:  s.outcomes[inbox.Duplicate].Load(),
		DeadLetters: s.redriven.letters,
		Redriven:    s.redriven.sent,
		CameBack:    s.redriven.back,
		Resolved:    s.redriven.resolved,
		Left:        s.redriven.left,
	}
	for _, table := range []string{"payments", "shipments", "confirmations"} {
		b := book{name: table}
		err := s.db.QueryRowContext(ctx, "SELECT count(*), ?-count(DISTINCT order_id), count(*)-count(DISTINCT order_id) FROM "+table, s.orders).
			Scan(&b.effects, &b.lost, &b.doubled)
		if err != nil {
			return r, err
		}
		r.books = append(r.books, b)
	}
	b := book{name: "reservations"}
	if err := s.db.QueryRowContext(ctx, "SELECT reserved FROM stock").Scan(&b.effects); err != nil {
		return r, err
	}
	b.lost, b.doubled = max(s.orders-b.effects, 0), max(b.effects-s.orders, 0)
	r.books = append(r.books, b)
	for _, b := range r.books {
		r.Lost += b.lost
		r.Doubled += b.doubled
	}
	return r, nil
}

func (r report) print(w io.Writer, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(w).Encode(r)
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "orders\t%d\t\n", r.Orders)
	fmt.Fprintf(t, "published\t%d\ta third of them twice, and one message that cannot be read\n", r.Published)
	fmt.Fprintf(t, "deliveries\t%d\tto %d consumers; some acks were lost\n", r.Deliveries, len(consumers)+1)
	fmt.Fprintf(t, "processed\t%d\tcommitted with their claim and their events\n", r.Processed)
	fmt.Fprintf(t, "duplicates\t%d\tskipped\n", r.Duplicates)
	fmt.Fprintf(t, "dead letters\t%d\tan unknown currency, %d lost acks in a row, or a message that cannot be read\n", r.DeadLetters, deliveryLimit)
	fmt.Fprintf(t, "redriven\t%d\tnot processed before, so sent again after the fix; %d paid, %d came back\n", r.Redriven, r.Redriven-r.CameBack, r.CameBack)
	fmt.Fprintf(t, "resolved\t%d\tprocessed before, so not sent\n", r.Resolved)
	fmt.Fprintf(t, "left\t%d\tthe message that cannot be read, for each consumer\n", r.Left)
	fmt.Fprintf(t, "\t\t\n")
	for _, b := range r.books {
		fmt.Fprintf(t, "%s\t%d effects\tlost %d, doubled %d\n", b.name, b.effects, b.lost, b.doubled)
	}
	verdict := "every order took effect once"
	if !r.correct() {
		verdict = "ORDERS WERE LOST OR DOUBLED, OR A DEAD LETTER IS MISSING"
	}
	fmt.Fprintf(t, "\t\t\n%s\t\t\n", verdict)
	return t.Flush()
}
