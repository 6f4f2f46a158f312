package main

import "context"

func (s *shop) reserve(ctx context.Context, o Order) error {
	enough, err := s.changes(ctx, "UPDATE stock SET n = n - $1 WHERE tenant = $2 AND item = $3 AND n >= $1", o.Quantity, tenant(ctx), o.Item)
	if err != nil {
		return err
	}
	if !enough {
		return soldOut.Publish(ctx, s.app, o)
	}

	if _, err := s.db.ExecContext(ctx, "INSERT INTO reservations VALUES ($1, $2)", o.ID, o.Quantity); err != nil {
		return err
	}

	return reserved.Publish(ctx, s.app, o) // sent after the commit
}

func (s *shop) release(ctx context.Context, o Order) error {
	if held, err := s.changes(ctx, "DELETE FROM reservations WHERE order_id = $1", o.ID); !held {
		return err
	}

	_, err := s.db.ExecContext(ctx, "UPDATE stock SET n = n + $1 WHERE tenant = $2 AND item = $3", o.Quantity, tenant(ctx), o.Item)
	return err
}
