package main

import (
	"context"
	"time"
)

// finish waits until every order is handled. Then it ends the consumers, and checks that the queues are empty.
func (r *run) finish(ctx context.Context) error {
	if err := r.fleet.Until(ctx, "the producer", func() bool { return r.sent == r.messages }); err != nil {
		return err
	}
	if err := r.resent(ctx); err != nil {
		return err
	}
	r.producer.Stop()
	if err := r.fleet.Until(ctx, "the producer to end", func() bool { return r.producer.Ended }); err != nil {
		return err
	}
	return r.drain(ctx)
}

// drain waits until each service has a claim for each order that is not a dead letter.
func (r *run) drain(ctx context.Context) error {
	claims := 0
	return r.fleet.Drain(ctx, r.consumers, func() bool {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		if n, err := r.place.claims(limited); err == nil {
			claims = n
		}
		return claims >= r.messages*len(handlers)-r.undone
	}, func() (int, error) {
		var queues []string
		for service := range handlers {
			queues = append(queues, queueOf(service))
		}
		waiting, err := r.place.Waiting(queues...)
		if err != nil {
			return 0, err
		}

		var stored int
		err = r.place.db.QueryRowContext(ctx, "SELECT count(*) FROM sekali_queued").Scan(&stored)
		return waiting + stored, err
	})
}
