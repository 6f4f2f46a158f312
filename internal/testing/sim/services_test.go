package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// Each handler adds a row to effects. The table has no unique key, so a second effect shows.
const schema = `
	CREATE TABLE effects (seq INTEGER PRIMARY KEY, kind TEXT, id TEXT, token INTEGER, account TEXT, n INTEGER);
	CREATE TABLE accounts (name TEXT PRIMARY KEY, n INTEGER)`

// event is about one order.
type event struct {
	ID      string `json:"id"`
	Token   int64  `json:"token,omitempty"` // new in each attempt to place the order, so a rolled-back attempt shows
	Account string `json:"account,omitempty"`
	N       int64  `json:"n,omitempty"`   // counts the orders of the account
	Due     int64  `json:"due,omitempty"` // of a timer, in Unix milliseconds
	Ref     string `json:"ref,omitempty"` // an ID that a handler has generated
	At      int64  `json:"at,omitempty"`  // the clock of a handler, in Unix milliseconds
}

type receipt struct {
	ID string `json:"id"`
}

var (
	placed  = service.Topic[event]{Name: "placed"}
	posted  = service.Topic[event]{Name: "posted", Group: func(e event) string { return e.Account }}
	overdue = service.Topic[event]{Name: "overdue"}
	charge  = service.Topic[event]{Name: "charge"}
	paid    = service.Topic[receipt]{Name: "paid"}
)

func (s *scenario) setUpShop(in *instance) {
	service.Handle(in.app, paid, func(ctx context.Context, r receipt) error {
		cancelled, err := in.app.Cancel(ctx, "due-"+r.ID)
		if err == nil && cancelled > 0 {
			err = s.apply(ctx, in, "cancelled", event{ID: r.ID})
		}
		if err != nil {
			return err
		}
		return s.apply(ctx, in, "paid", event{ID: r.ID})
	}, service.Options{})

	service.Handle(in.app, overdue, func(ctx context.Context, e event) error {
		if early := time.Until(time.UnixMilli(e.Due)); early > time.Millisecond {
			s.failf("early timer: %s fired %s before its time", e.ID, early)
		}
		return s.apply(ctx, in, "overdue", e)
	}, service.Options{})

	service.HandleBatch(in.app, placed, func(ctx context.Context, batch []event) error {
		for _, e := range batch {
			if err := s.apply(ctx, in, "indexed", e); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{})

	idempotent := in.app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "alice" }})
	in.handler = idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e event
		check(json.NewDecoder(r.Body).Decode(&e))
		if err := s.placeOrder(r.Context(), in, &e); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, e.Token)
	}))
}

func (s *scenario) placeOrder(ctx context.Context, in *instance, e *event) error {
	r := s.rand(in.name, e.ID)
	e.Token = 1 + int64(r.intN(1e9))
	err := in.app.DB().QueryRowContext(ctx,
		"INSERT INTO accounts VALUES (?, 1) ON CONFLICT (name) DO UPDATE SET n = n + 1 RETURNING n", e.Account).Scan(&e.N)
	if err != nil {
		return err
	}

	due := time.Now().Add(r.upTo(time.Second, time.Second, 5*time.Second))
	err = errors.Join(placed.Publish(ctx, in.app, *e), posted.Publish(ctx, in.app, *e),
		overdue.PublishAt(ctx, in.app, due, "due-"+e.ID, event{ID: e.ID, Token: e.Token, Due: due.UnixMilli()}))
	if err != nil {
		return err
	}

	return s.apply(ctx, in, "placed", *e)
}

// setUpBilling adds handlers whose output depends only on their input, because a restore runs them again.
func (s *scenario) setUpBilling(in *instance) {
	service.Handle(in.app, placed, func(ctx context.Context, e event) error {
		if err := charge.Publish(ctx, in.app, e); err != nil {
			return err
		}
		return s.apply(ctx, in, "billed", e)
	}, service.Options{})

	service.Handle(in.app, posted, func(ctx context.Context, e event) error {
		return s.apply(ctx, in, "posted", e)
	}, service.Options{Order: &order.Config{ViaQueue: s.plan.viaQueue}})

	client := providerClient{s.provider, in.process}
	service.HandleCall(in.app, charge, paid, client.call, client.config(), service.Options{})
}

var errInjected = errors.New("injected failure")

// apply writes an effect, and may fail afterwards. A poison message fails throughout the phase allFaults.
func (s *scenario) apply(ctx context.Context, in *instance, kind string, e event) error {
	_, err := in.app.DB().ExecContext(ctx, "INSERT INTO effects /* "+kind+" */ VALUES (NULL, ?, ?, ?, ?, ?)",
		kind, e.ID, e.Token, e.Account, e.N) // the comment makes each handler's COMMIT a site of its own
	if err != nil {
		return err
	}

	if r := seeded(s.seed, "poison", kind, e.ID); s.in(allFaults) && kind != "placed" && r.chance(0.03) {
		s.scheduled(poisonMessage)
		return pick(r, errInjected, inbox.Permanent(errInjected))
	}

	return in.handlerFault(ctx, kind, e.ID)
}

// handlerFault may fail or delay a handler that has written its effect.
func (in *instance) handlerFault(ctx context.Context, kind, id string) error {
	switch f, r := in.operation(site{atHandler, kind}, id); f {
	case errorAfter:
		return errInjected
	case panics:
		panic(errInjected)
	case responseSlow:
		return in.wait(ctx, r.upTo(200*time.Millisecond, 2*time.Second))
	case timeout: // a careless handler reports success after its deadline
		return pick(r, in.wait(ctx, tcpTimeout), nil)
	default:
		return nil
	}
}
