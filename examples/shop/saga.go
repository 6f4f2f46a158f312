package main

import (
	"context"
	"errors"
	"time"
)

// The state of an order is a saga:
//
//	placed ─> reserved ─> paid
//	   │          ├─> declined   the stock is released
//	   │          └─> expired    likewise, and a charge that comes late is refunded
//	   └─> sold out
//
// The charge and the timeout race. Each step is a conditional UPDATE, so only one of them wins.

func (s *shop) move(ctx context.Context, o Order, from, to string) (moved bool, err error) {
	return s.changes(ctx, "UPDATE orders SET state = $1 WHERE tenant = $2 AND id = $3 AND state = $4", to, tenant(ctx), o.ID, from)
}

func (s *shop) requestPayment(ctx context.Context, o Order) error {
	if moved, err := s.move(ctx, o, "placed", "reserved"); !moved {
		return err
	}

	return errors.Join(
		charge.Publish(ctx, s.app, o),
		overdue.PublishAt(ctx, s.app, time.Now().Add(s.payWithin), "pay-"+o.ID, o),
	)
}

func (s *shop) reject(ctx context.Context, o Order) error {
	if moved, err := s.move(ctx, o, "placed", "sold out"); !moved {
		return err
	}

	return s.notify(ctx, o, "is sold out")
}

func (s *shop) settle(ctx context.Context, c Charge) error {
	if _, err := s.app.Cancel(ctx, "pay-"+c.Order.ID); err != nil {
		return err
	}
	if !c.Accepted {
		return s.giveUp(ctx, c.Order, "declined")
	}

	moved, err := s.move(ctx, c.Order, "reserved", "paid")
	switch {
	case err != nil:
		return err
	case !moved: // it has expired
		return refund.Publish(ctx, s.app, c.Order)
	}

	return s.notify(ctx, c.Order, "is paid")
}

func (s *shop) expire(ctx context.Context, o Order) error { return s.giveUp(ctx, o, "expired") }

func (s *shop) giveUp(ctx context.Context, o Order, state string) error {
	if moved, err := s.move(ctx, o, "reserved", state); !moved {
		return err
	}

	return errors.Join(release.Publish(ctx, s.app, o), s.notify(ctx, o, "is cancelled: payment "+state))
}

func (s *shop) notify(ctx context.Context, o Order, what string) error {
	return mail.Publish(ctx, s.app, Mail{OrderID: o.ID, To: o.Email, Subject: "Order " + o.ID + " " + what})
}
