package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

type Order struct {
	ID string `json:"order"`
}

type Label struct {
	Order string `json:"order"`
	Code  string `json:"code"`
}

var (
	placed  = service.Topic[Order]{Name: "order.placed"}
	paid    = service.Topic[Order]{Name: "order.paid"}
	overdue = service.Topic[Order]{Name: "order.overdue"}
	all     = service.Topic[Order]{Name: "order.#"}
	book    = service.Topic[Order]{Name: "courier.book"}
	booked  = service.Topic[Label]{Name: "courier.booked"}
)

type Shop struct {
	app     *service.App
	courier string // URL
}

func setUp(app *service.App, courier string) {
	s := Shop{app, courier}
	const byOrder = "json:/order"
	service.Handle(app, placed, s.place, service.Options{Lane: byOrder})
	service.Handle(app, paid, s.pay, service.Options{Lane: byOrder, OnFailure: paid.OnFailure(s.cancel)})
	service.Handle(app, overdue, s.expire, service.Options{Lane: byOrder})
	service.Handle(app, all, s.record, service.Options{Lane: byOrder, Match: service.MatchAll})
	service.HandleCall(app, book, booked, s.bookLabel, service.CallConfig{Remembers: service.Day}, service.Options{})
	service.Handle(app, booked, s.saveLabel, service.Options{Lane: byOrder})
}

func (s Shop) place(ctx context.Context, o Order) error {
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO orders VALUES ($1, 'open') ON CONFLICT DO NOTHING", o.ID)
	if err != nil {
		return err
	}
	return overdue.PublishAt(ctx, s.app, time.Now().Add(time.Hour), "pay-"+o.ID, o)
}

func (s Shop) pay(ctx context.Context, o Order) error {
	const update = "UPDATE orders SET state = CASE state WHEN 'open' THEN 'paid' ELSE state END WHERE id = $1 RETURNING state"
	var state string
	err := s.app.DB().QueryRowContext(ctx, update, o.ID).Scan(&state)
	if errors.Is(err, sql.ErrNoRows) {
		return service.NotYet(errors.New("the order is not placed"), time.Minute)
	}
	if err != nil {
		return err
	}
	if state != "paid" {
		return service.Permanent(errors.New("the order is " + state))
	}
	if _, err := s.app.Cancel(ctx, "pay-"+o.ID); err != nil {
		return err
	}
	return book.Publish(ctx, s.app, o)
}

func (s Shop) cancel(ctx context.Context, o Order, _ error) error {
	_, err := s.app.DB().ExecContext(ctx,
		"INSERT INTO orders VALUES ($1, 'cancelled') ON CONFLICT (id) DO UPDATE SET state = 'cancelled'", o.ID)
	return err
}

func (s Shop) record(ctx context.Context, o Order) error {
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO history VALUES ($1, $2)", o.ID, service.Header(ctx, "amqp-routing-key"))
	return err
}

func (s Shop) expire(ctx context.Context, o Order) error {
	_, err := s.app.DB().ExecContext(ctx, "UPDATE orders SET state = 'expired' WHERE id = $1 AND state = 'open'", o.ID)
	return err
}

var client = &http.Client{Transport: calls.Transport{}} // adds the header Idempotency-Key

func (s Shop) bookLabel(ctx context.Context, o Order) (Label, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.courier+"?order="+url.QueryEscape(o.ID), http.NoBody)
	if err != nil {
		return Label{}, err
	}

	res, err := client.Do(req)
	if err != nil {
		return Label{}, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return Label{}, fmt.Errorf("book a label: %s", res.Status)
	}

	label := Label{Order: o.ID}
	err = json.NewDecoder(res.Body).Decode(&label)
	return label, err
}

func (s Shop) saveLabel(ctx context.Context, l Label) error {
	_, err := s.app.DB().ExecContext(ctx, "UPDATE orders SET label = $1 WHERE id = $2", l.Code, l.Order)
	return err
}
