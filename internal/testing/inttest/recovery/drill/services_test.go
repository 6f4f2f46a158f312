//go:build long

package drill

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// event is the body of all messages. Its effect is a row with the same two values.
type event struct {
	Order int    `json:"order"`
	What  string `json:"what"`
}

func (e event) group() string        { return "order-" + strconv.Itoa(e.Order) }
func (e event) as(what string) event { return event{e.Order, what} }

const abandonedEvery = 25

// The fate of an order depends on its number.
func abandoned(order int) bool { return order%abandonedEvery == 0 } // is never paid, so its timer fires
func stumbles(order int) bool  { return order%17 == 0 }             // has a delayed retry in stock
func refused(order int) bool   { return order%3 == 0 }              // once, by the provider

var (
	orderEvents = service.Topic[event]{Name: "orders", Group: event.group}
	timeouts    = service.Topic[event]{Name: "timeouts"}
	charges     = service.Topic[event]{Name: "charges"}
	charged     = service.Topic[event]{Name: "charged"}
	confirmed   = service.Topic[event]{Name: "confirmed"}
	reminders   = service.Topic[event]{Name: "reminders"}
)

func stockEvents(what string) service.Topic[event] {
	return service.Topic[event]{Name: "stock", Type: what, Group: event.group}
}

var handlersOf = map[string]func(p *program){"orders": (*program).orders, "stock": (*program).stock, "billing": (*program).billing}

type handler = func(ctx context.Context, e event) error

// inOrder keeps the order of each order's events, by their numbers or in lanes.
func inOrder(lanes bool) service.Options {
	if lanes {
		return service.Options{Lane: "json:/order"}
	}

	return service.Options{Order: &order.Config{}}
}

func (p *program) orders() {
	p.acceptOrders(func(ctx context.Context, e event) error { return orderEvents.Publish(ctx, p.app, e) })
}

// acceptOrders publishes the events that the test posts.
func (p *program) acceptOrders(publish handler) {
	http.HandleFunc("POST /events", func(w http.ResponseWriter, r *http.Request) {
		var all []event
		err := json.NewDecoder(r.Body).Decode(&all)
		if err == nil {
			err = p.app.InTx(r.Context(), func(ctx context.Context) (err error) {
				for _, e := range all {
					err = errors.Join(err, p.effect(ctx, e), publish(ctx, e))
				}
				return err
			})
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// stock has a timeout for each order, which its payment cancels. The payment has one, which the answer of billing cancels.
func (p *program) stock() {
	tell := func(ctx context.Context, e event) error { return stockEvents(e.What).Publish(ctx, p.app, e) }

	service.Handle(p.app, orderEvents, p.reserve(tell), inOrder(p.Lanes))

	service.Handle(p.app, confirmed, p.confirm, service.Options{})

	service.Handle(p.app, timeouts, func(ctx context.Context, e event) error {
		return errors.Join(p.effect(ctx, e), tell(ctx, e))
	}, service.Options{})
}

func (p *program) reserve(tell handler) handler {
	return func(ctx context.Context, e event) error {
		err := p.effect(ctx, e)
		switch {
		case e.What == "placed":
			limit := time.Hour
			if abandoned(e.Order) {
				limit = time.Second / 5
			}
			return errors.Join(err, tell(ctx, e.as("reserved")),
				timeouts.PublishAt(ctx, p.app, time.Now().Add(limit), e.group(), e.as("expired")))
		case e.What == "closed":
			return errors.Join(err, tell(ctx, e.as("shipped")))
		case stumbles(e.Order) && inbox.Attempt(ctx) == 1:
			return inbox.RetryAfter(errors.New("the shelf is blocked"), retryDelay)
		case p.Second:
			err = errors.Join(err, p.effect(ctx, e.as("noted")), tell(ctx, e.as("noted")))
		}

		_, cancelErr := p.app.Cancel(ctx, e.group())
		return errors.Join(err, cancelErr, tell(ctx, e.as("picked")),
			timeouts.PublishAt(ctx, p.app, time.Now().Add(time.Hour), "paid "+e.group(), e.as("expired")))
	}
}

func (p *program) confirm(ctx context.Context, e event) error {
	_, err := p.app.Cancel(ctx, "paid "+e.group())
	return errors.Join(err, p.effect(ctx, e))
}

// billing charges each picked order. It has a reminder, which the answer of its own call cancels.
func (p *program) billing() {
	ordered := inOrder(p.Lanes && p.Stock == inLanes)
	for _, what := range []string{"reserved", "noted", "expired"} {
		service.Handle(p.app, stockEvents(what), p.effect, ordered)
	}
	service.Handle(p.app, stockEvents("picked"), func(ctx context.Context, e event) error {
		return errors.Join(p.effect(ctx, e), p.requestCharge(ctx, e))
	}, ordered)
	service.Handle(p.app, stockEvents("shipped"), p.invoice, ordered)

	service.HandleCall(p.app, charges, charged, p.charge, p.chargeConfig(), service.Options{Concurrency: 8})
	service.Handle(p.app, charged, p.settleCharge, service.Options{})
	service.Handle(p.app, reminders, p.effect, service.Options{})
}

func (p *program) requestCharge(ctx context.Context, e event) error {
	return errors.Join(charges.Publish(ctx, p.app, e.as("charge")),
		confirmed.Publish(ctx, p.app, e.as("confirmed")),
		reminders.PublishAt(ctx, p.app, time.Now().Add(time.Hour), e.group(), e.as("reminded")))
}

func (p *program) chargeConfig() calls.Config {
	return calls.Config{
		Timeout: 5 * time.Second, Remembers: service.Day, OnlyTransport: true, FindBy: service.FindBy(charges, charged, p.find),
		FindAfter: time.Millisecond, StableReference: true,
	}
}

func (p *program) settleCharge(ctx context.Context, e event) error {
	_, err := p.app.Cancel(ctx, e.group())
	return errors.Join(err, p.effect(ctx, e))
}

// invoice is retried much later while the table closed has a row.
func (p *program) invoice(ctx context.Context, e event) error {
	var closed int
	if err := p.app.DB().QueryRowContext(ctx, "SELECT count(*) FROM closed").Scan(&closed); err != nil {
		return err
	}
	if closed > 0 {
		return inbox.RetryAfter(errors.New("the office is closed"), 90*time.Minute)
	}

	return p.effect(ctx, e)
}

func (p *program) effect(ctx context.Context, e event) error {
	_, err := p.app.DB().ExecContext(ctx, fmt.Sprintf("INSERT INTO effects (ord, what) VALUES (%d, '%s')", e.Order, e.What))
	return err
}

var providerHTTP = &http.Client{Transport: calls.Transport{}}

func (p *program) ask(ctx context.Context, client *http.Client, method string, order int) (status int, err error) {
	req, err := http.NewRequestWithContext(ctx, method, p.Provider+"?order="+strconv.Itoa(order), http.NoBody)
	if err != nil {
		return 0, err
	}
	res, err := client.Do(req)
	if err != nil {
		return 0, err
	}

	return res.StatusCode, res.Body.Close()
}

func (p *program) charge(ctx context.Context, e event) (event, error) {
	status, err := p.ask(ctx, providerHTTP, http.MethodPost, e.Order)
	if status == http.StatusTooManyRequests {
		err = inbox.RetryAfter(calls.NotMade(errors.New("refused")), retryDelay)
	}

	return e.as("charged"), err
}

// find searches by the number of the order.
func (p *program) find(ctx context.Context, e event) (answer event, found bool, err error) {
	status, err := p.ask(ctx, http.DefaultClient, http.MethodGet, e.Order)
	return e.as("charged"), status == http.StatusOK, err
}
