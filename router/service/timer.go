package service

import (
	"context"
	"fmt"
	"time"
)

// PublishAt is [Topic.Publish] for a later time, as for a timeout. Until then, [App.Cancel] with the same name removes
// the message. The name has at most 255 bytes, and may be empty if nothing cancels it. A second message under a name
// does not replace the first.
func (t Topic[T]) PublishAt(ctx context.Context, app *App, at time.Time, name string, v T) error {
	if at.IsZero() {
		return fmt.Errorf("publish: the time for %q is zero: pass a time, or use Publish", t.Name)
	}

	msg, err := t.publishable(ctx, app, "Topic.PublishAt", v)
	if err != nil {
		return err
	}
	tx, err := app.outbox.Tx(ctx)
	if err != nil {
		return app.refuseWrite("Topic.PublishAt", err)
	}

	return tx.PublishAt(at, name, t.Name, msg)
}

// Cancel removes the messages of [Topic.PublishAt] with this name, in the transaction of ctx. One that was due may be
// on its way already, so its handler must check that it still applies.
func (a *App) Cancel(ctx context.Context, name string) (removed int64, err error) {
	if err := checkScope(ctx, "cancel", name); err != nil {
		return 0, a.refuseWrite("App.Cancel", err)
	}
	tx, err := a.outbox.Tx(ctx)
	if err != nil {
		return 0, a.refuseWrite("App.Cancel", err)
	}

	return tx.Cancel(name)
}
