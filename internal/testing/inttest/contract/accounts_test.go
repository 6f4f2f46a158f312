package contract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// refusal is how a withdrawal without funds ends. By default it commits, and changes no account.
type refusal string

const (
	bySkip   refusal = "skip"
	byLetter refusal = "letter"
)

// route is a handler in the form that every entry point can add.
type route struct {
	topic    string
	numbered bool
	handle   func(context.Context, job) error
}

// routes are the bank's handlers. One books a job and publishes it as done, and the other records that event.
func (p *program) routes() []route {
	return []route{
		{p.Prefix + jobs.Name, p.Numbered, p.work(jobs, done)},
		{p.Prefix + done.Name, false, func(ctx context.Context, j job) error { return p.write(ctx, done, j) }},
	}
}

// handles reports whether this service has the route's handler.
func (p *program) handles(r route) bool {
	isJobs := r.topic == p.Prefix+jobs.Name
	return !p.Split || isJobs == (p.Service == "bank")
}

func (r route) handleMessage(msg *message.Message) error {
	var j job
	if err := json.Unmarshal(msg.Payload, &j); err != nil {
		return inbox.Permanent(err)
	}

	return r.handle(msg.Context(), j)
}

// bank adds the routes to package service.
func (p *program) bank() {
	for _, r := range p.routes() {
		if !p.handles(r) {
			continue
		}
		if p.hasTypes(r) {
			p.handleTypes(r)
			continue
		}
		service.Handle(p.app, service.Topic[job]{Name: r.topic}, r.handle, p.optionsOf(r))
	}
}

func (p *program) optionsOf(r route) (o service.Options) {
	if r.numbered {
		o.Order = &order.Config{}
	}
	if r.topic != p.Prefix+jobs.Name { // the events need no order
		return o
	}
	o.Lane = p.laneRule

	return p.withPassing(p.withGivingUp(o))
}

// withPassing applies the setting PassDeadLetters. A release without that option passes dead letters anyway.
func (p *program) withPassing(o service.Options) service.Options {
	if field := reflect.ValueOf(&o).Elem().FieldByName("PassDeadLetters"); field.IsValid() {
		field.SetBool(p.PassDeadLetters)
	}

	return o
}

// book reads the job's account, saves it, and returns the new balance. A job without an amount has no account.
func (p *program) book(ctx context.Context, j job) (int, error) {
	if j.Lingers && j.Amount == 0 {
		return 0, p.linger(ctx)
	}
	if j.Amount == 0 {
		return 0, nil
	}

	balance, err := p.load(ctx, j.Group)
	if err != nil {
		return 0, err
	}
	if j.Lingers {
		if err := p.linger(ctx); err != nil {
			return 0, err
		}
	}
	if balance+j.Amount < 0 {
		return balance, j.Refusal.err()
	}

	if j.To != "" {
		if _, err := p.book(ctx, job{Group: j.To, Amount: -j.Amount}); err != nil {
			return 0, err
		}
	}
	balance += j.Amount
	_, err = p.db.ExecContext(ctx, p.Store.dialect().save, j.Group, balance)

	return balance, err
}

func (p *program) load(ctx context.Context, account string) (balance int, err error) {
	if p.Locks { // the row may not exist yet
		if _, err := p.db.ExecContext(ctx, p.Store.dialect().lock, account); err != nil {
			return 0, err
		}
	}
	query := p.Store.bind("SELECT coalesce(max(balance), 0) FROM accounts WHERE name = $1")
	err = p.db.QueryRowContext(ctx, query, account).Scan(&balance)

	return balance, err
}

func (p *program) linger(ctx context.Context) error {
	_, err := p.db.ExecContext(ctx, p.Store.dialect().linger)
	return err
}

func (r refusal) err() error {
	switch r {
	case bySkip:
		fmt.Println("skipped")
		return inbox.Skip
	case byLetter:
		return inbox.Permanent(errors.New("the account has no funds"))
	default:
		return nil
	}
}
