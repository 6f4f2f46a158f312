package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// Each handler of a drill adds a row to entries. The table has no unique key, so a second effect shows.
const drillSchema = `
	CREATE TABLE entries (kind TEXT, id TEXT, ref TEXT);
	CREATE TABLE numbers (n INTEGER PRIMARY KEY AUTOINCREMENT)`

var (
	confirmed = service.Topic[event]{Name: "confirmed"}
	reserve   = service.Topic[event]{Name: "reserve"}
	invoiced  = service.Topic[event]{Name: "invoiced"}
	reminded  = service.Topic[event]{Name: "reminded"}
	booked    = service.Topic[event]{Name: "booked"}
)

var errUnknownOrder = errors.New("the order is unknown")

func (in *instance) write(ctx context.Context, kind, id, ref string) error {
	_, err := in.app.DB().ExecContext(ctx, "INSERT INTO entries VALUES (?, ?, ?)", kind, id, ref)
	return err
}

// writeAfter writes an entry if the order has an earlier one. Otherwise it returns errUnknownOrder.
func (in *instance) writeAfter(ctx context.Context, earlier, kind, id string) error {
	result, err := in.app.DB().ExecContext(ctx,
		"INSERT INTO entries SELECT ?, id, '' FROM entries WHERE kind = ? AND id = ? LIMIT 1", kind, earlier, id)
	if err == nil && must(result.RowsAffected()) == 0 {
		return errUnknownOrder
	}

	return err
}

// ignoreUnknown makes a handler as careless as an UPDATE whose row count no one reads.
func ignoreUnknown(err error) error {
	if errors.Is(err, errUnknownOrder) {
		return nil
	}

	return err
}

func (in *instance) generate(ctx context.Context, from idSource, name string) (string, error) {
	switch from {
	case randomID:
		return uuid.NewString(), nil
	case sequenceID:
		var n int64
		err := in.app.DB().QueryRowContext(ctx, "INSERT INTO numbers VALUES (NULL) RETURNING n").Scan(&n)
		return fmt.Sprintf("%s-%04d", name, n), err
	default:
		return service.NewID(ctx, name)
	}
}

// accept is the shop's transaction for a request, which is placed or confirmed.
func (in *instance) accept(ctx context.Context, request string, e event) error {
	topic := service.Topic[event]{Name: request}
	if in.name == jobName { // its default ID is a UUIDv7, whose global counter would tie a seed to earlier seeds
		topic.EventID = func(event) string { return uuid.NewString() }
	}

	if request == placed.Name && e.ID == scheduledOrder {
		return errors.Join(in.write(ctx, "placed", e.ID, ""), topic.PublishAt(ctx, in.app, time.Now().Add(time.Second), e.ID, e))
	}
	if request == placed.Name {
		return errors.Join(in.write(ctx, "placed", e.ID, ""), topic.Publish(ctx, in.app, e))
	}
	if err := in.writeAfter(ctx, "placed", "confirmed", e.ID); err != nil {
		return ignoreUnknown(err)
	}

	return topic.Publish(ctx, in.app, e)
}

func (d *drill) setUpShop(in *instance) {
	if d.shopConsumes {
		service.Handle(in.app, paid, func(ctx context.Context, r receipt) error {
			return in.writeAfter(ctx, "placed", "shipped", r.ID) // it always fails for a lost order
		}, service.Options{})
	}

	idempotent := in.app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "alice" }})
	in.handler = idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e event
		check(json.NewDecoder(r.Body).Decode(&e))
		if err := in.accept(r.Context(), r.URL.Path[1:], e); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
}

func (d *drill) setUpLedger(in *instance) {
	var options service.Options
	if d.ordered {
		options.Order = &order.Config{}
	}
	service.Handle(in.app, invoiced, func(ctx context.Context, e event) error {
		return errors.Join(in.write(ctx, "booked", e.ID, e.Ref), booked.Publish(ctx, in.app, event{ID: e.ID}))
	}, options)

	if d.timer != noTimer {
		service.Handle(in.app, reminded, func(ctx context.Context, e event) error {
			return in.write(ctx, "fined", e.ID, "")
		}, service.Options{})
	}
}

// biller has the handlers of one instance of billing.
type biller struct {
	*instance

	drill    *drill
	released bool // it runs the new version
}

func (d *drill) setUpBilling(in *instance) {
	b := biller{in, d, d.released.Load()}
	service.Handle(in.app, placed, b.invoice, service.Options{})
	service.Handle(in.app, confirmed, b.confirm, service.Options{})
	service.Handle(in.app, reserve, func(ctx context.Context, e event) error {
		return ignoreUnknown(in.writeAfter(ctx, "invoiced", "reserved", e.ID))
	}, service.Options{})
	service.Handle(in.app, booked, func(ctx context.Context, e event) error {
		return ignoreUnknown(in.writeAfter(ctx, "invoiced", "filed", e.ID))
	}, service.Options{})
	service.Handle(in.app, paid, func(ctx context.Context, r receipt) error {
		return ignoreUnknown(in.writeAfter(ctx, "invoiced", "paid", r.ID))
	}, service.Options{})
	if d.timer != noTimer {
		service.Handle(in.app, overdue, func(ctx context.Context, e event) error {
			return errors.Join(in.write(ctx, "overdue", e.ID, ""), b.publish(ctx, reminded, b.stamped(e)))
		}, service.Options{})
	}

	client := providerClient{d.provider, in.process}
	config := client.config()
	config.StableReference = d.stableReference && !d.declaredByOperator
	call := func(ctx context.Context, e event) (receipt, error) {
		if d.throttled && d.losing.Load() {
			return receipt{}, inbox.RetryAfter(calls.NotMade(errInjected), lateRetry)
		}
		return client.call(ctx, e)
	}
	service.HandleCall(in.app, charge, paid, call, config, service.Options{})
}

func (b biller) invoice(ctx context.Context, e event) error {
	if b.drill.fails("invoiced", e.ID) {
		return errInjected
	}
	invoice, invoiceErr := b.generate(ctx, b.drill.invoiceID, "invoice")
	payment, paymentErr := b.generate(ctx, b.drill.paymentID, "payment")

	toLedger := invoiced
	if b.drill.invoiceIsEventID {
		toLedger.EventID = event.reference
	}
	if b.drill.ordered {
		toLedger.Group = posted.Group
	}
	toProvider := charge
	if b.drill.throttled {
		toProvider.EventID = event.reference
	}

	return errors.Join(invoiceErr, paymentErr,
		b.write(ctx, "invoiced", e.ID, invoice), b.write(ctx, "payment", e.ID, payment),
		b.publish(ctx, toLedger, b.stamped(event{ID: e.ID, Account: e.Account, Ref: invoice})),
		b.publish(ctx, toProvider, event{ID: e.ID, Ref: payment}), b.publish(ctx, reserve, event{ID: e.ID}),
		b.setTimer(ctx, e))
}

func (b biller) setTimer(ctx context.Context, e event) error {
	switch b.drill.timer {
	case fromOrder:
		return overdue.PublishAt(ctx, b.app, time.UnixMilli(e.Due), "due-"+e.ID, event{ID: e.ID})
	case fromClock:
		return overdue.PublishAt(ctx, b.app, time.Now().Add(timerDelay), "due-"+e.ID, event{ID: e.ID})
	default:
		return nil
	}
}

func (b biller) confirm(ctx context.Context, e event) error {
	if b.drill.fails("accepted", e.ID) {
		return errInjected
	}
	if err := b.writeAfter(ctx, b.drill.confirmAfter, "accepted", e.ID); err != nil {
		return ignoreUnknown(err)
	}

	cancelled, err := b.app.Cancel(ctx, "due-"+e.ID)
	if err != nil || cancelled == 0 {
		return err
	}

	return b.write(ctx, "cancelled", e.ID, "")
}

func (b biller) stamped(e event) event {
	if b.drill.clockInEvents {
		e.At = time.Now().UnixMilli()
	}

	return e
}

// publish publishes as the instance's version does.
func (b biller) publish(ctx context.Context, topic service.Topic[event], e event) error {
	switch change := b.drill.release; {
	case !b.released || change.topic != topic.Name:
	case change.field == "Type":
		topic.Type = "v2"
	default:
		topic.EventID = func(e event) string { return change.topic + "-" + e.ID }
	}

	return topic.Publish(ctx, b.app, e)
}

// fails reports whether the handler that writes an entry always fails for an order.
func (d *drill) fails(kind, id string) bool {
	return kind == d.failing && id != firstOrder && seeded(d.seed, "fails", id).chance(0.2)
}
