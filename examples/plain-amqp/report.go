package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// report is the result of a run.
type report struct {
	payments, sent, bookings int
	lost, doubled            int
	left, letters            int
}

// correct reports whether each payment was booked once, and the one that cannot be read is a dead letter.
func (r *report) correct() bool {
	return r.lost == 0 && r.doubled == 0 && r.left == 0 && r.letters == 1
}

func (s *shop) check(ctx context.Context, payments, sent int) (*report, error) {
	r := &report{payments: payments, sent: sent}
	err := s.db.QueryRowContext(ctx, "SELECT count(*), $1::integer - count(DISTINCT payment), count(*) - count(DISTINCT payment) FROM bookings", payments).
		Scan(&r.bookings, &r.lost, &r.doubled)
	if err != nil {
		return nil, fmt.Errorf("check the bookings: %w", err)
	}

	if r.left, err = s.depth(s.queue); err != nil {
		return nil, err
	}
	rejected, err := s.depth(rabbit.DeadLetterQueue(s.queue))
	if err != nil {
		return nil, err
	}
	r.letters = rejected + s.storedLetters

	return r, nil
}

// depth counts the messages of a queue that no consumer has.
func (s *shop) depth(queue string) (messages int, err error) {
	err = s.onChannel(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		messages = q.Messages
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("look at queue %q: %w", queue, err)
	}
	return messages, nil
}

func (r *report) print(w io.Writer) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "payments\t%d\t\n", r.payments)
	fmt.Fprintf(t, "messages\t%d\ta third of the payments twice, and one that cannot be read\n", r.sent)
	fmt.Fprintf(t, "bookings\t%d\tlost %d, doubled %d\n", r.bookings, r.lost, r.doubled)
	fmt.Fprintf(t, "left in the queue\t%d\t\n", r.left)
	fmt.Fprintf(t, "dead letters\t%d\tthe message that cannot be read\n", r.letters)
	verdict := "every payment was booked once"
	if !r.correct() {
		verdict = "PAYMENTS WERE LOST OR DOUBLED"
	}
	fmt.Fprintf(t, "\t\t\n%s\t\t\n", verdict)
	return t.Flush()
}
