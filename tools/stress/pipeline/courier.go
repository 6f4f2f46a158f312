package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// callQueue is the queue of the handler that calls the courier.
const callQueue = "stock.reserved_shipping"

// promise is what a courier promises, and what the shipping service sets for it.
type promise struct {
	courier courier.Config
	config  func(c courier.Client) calls.Config
}

const (
	callTimeout = 2 * time.Second
	takes       = 200 * time.Millisecond
)

var couriers = map[string]promise{
	"keys": {courier.Config{Takes: takes, Remembers: time.Hour}, func(courier.Client) calls.Config {
		return calls.Config{Timeout: callTimeout, Remembers: time.Hour, OnlyTransport: true}
	}},
	"search": {courier.Config{Takes: takes, Search: true}, func(c courier.Client) calls.Config {
		return calls.Config{Timeout: callTimeout, Find: findLabel(c), FindAfter: time.Millisecond}
	}},
	"nothing": {courier.Config{Takes: takes}, func(courier.Client) calls.Config {
		return calls.Config{Timeout: callTimeout}
	}},
}

// findLabel searches for the label of a call. The result has the same content type as an answer of the handler.
func findLabel(c courier.Client) func(ctx context.Context, key string) (*message.Message, error) {
	return func(ctx context.Context, key string) (*message.Message, error) {
		label, err := c.Find(ctx, key)
		if label != nil {
			label.Metadata.Set("amqp-content-type", "application/json")
		}
		return label, err
	}
}

// restartCourier restarts the courier while the services work. Its open requests get no answer.
func (r *run) restartCourier() error {
	_, open, _ := r.courier.Counts()
	r.courier.Stop()
	r.report.OpenCalls += open
	_, err := r.courier.Start(r.address)
	return err
}

// looksPoisoned reports that a process works on nothing but a call that was interrupted three times. With further kills,
// Sekali would rightly conclude that the message crashes the process, and leave the call to an operator.
func (r *run) looksPoisoned(p *fleet.Process) bool {
	return openRequests(p) == 1 && r.asked[r.lastCall[p]] > 3
}

// countCalls looks for orders with several labels, and for calls that need an operator.
func (r *run) countCalls(ctx context.Context) error {
	r.report.OpenRequests += r.fleet.Said[broken]
	for _, n := range r.courier.Labels() {
		r.report.Labels++
		r.report.Doubled += n - 1
	}
	rows, err := r.stages[1].db.QueryContext(ctx,
		"SELECT call_key, requests, answer FROM sekali_calls WHERE state = 'uncertain'")
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var key string
		var requests int
		var journal []byte
		if err := rows.Scan(&key, &requests, &journal); err != nil {
			return err
		}
		r.report.Uncertain++
		r.report.FirstUncertain = cmp.Or(r.report.FirstUncertain, fmt.Sprintf("%d requests, journal %q", requests, journal))
		switch r.requests[key] {
		case "":
			r.report.UncertainBefore++
		case answered:
			r.report.UncertainAfter++
		}
	}
	return rows.Err()
}
