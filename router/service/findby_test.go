package service_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAnswerOfFindByIsACopyOfTheLostOne(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, service.InProcess, service.Config{Name: "shop", KeepSent: time.Hour})
	payments, receipts := payments, receipts
	payments.EventID, receipts.Type = func(p Payment) string { return p.Order }, "charged"

	var charges, handled atomic.Int32
	find := service.FindBy(payments, receipts, func(_ context.Context, p Payment) (Receipt, bool, error) {
		return Receipt{p.Order, "ch_1"}, charges.Load() > 0, nil
	})
	service.HandleCall(app, payments, receipts, func(_ context.Context, p Payment) (Receipt, error) {
		charges.Add(1)
		return Receipt{p.Order, "ch_1"}, nil
	}, calls.Config{
		FindBy: find, StableReference: true, FindAfter: time.Millisecond, Timeout: 500 * time.Millisecond,
	}, service.Options{})
	service.Handle(app, receipts, func(context.Context, Receipt) error { handled.Add(1); return nil }, service.Options{})
	stop := start(t, app)

	const answers = "sekali_sent WHERE topic = 'payments.charged'"
	pay := func(n int) {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return payments.Publish(ctx, app, Payment{"o-1"}) }))
		until(t, "the answer is sent", func() bool { return count(t, db.Pool, answers) == n })
	}
	pay(1)
	testkit.Exec(t, db.Pool, "DELETE FROM sekali_calls; DELETE FROM processed_messages WHERE message_key = 'o-1'")
	restoredNow(t, app)
	pay(2)
	stop()

	kinds := count(t, db.Pool, "(SELECT DISTINCT event_id, payload FROM "+answers+")")
	if letters := count(t, db.Pool, "sekali_dead_letters"); charges.Load() != 1 || handled.Load() != 1 || kinds != 1 || letters != 0 {
		t.Errorf("%d charges, %d different answers, %d handled, %d dead letters", charges.Load(), kinds, handled.Load(), letters)
	}
}

func restoredNow(t *testing.T, app *service.App) {
	store, err := outboxlink.Of(app.Outbox()).Recovery.Store(t.Context())
	testkit.Must(t, err)
	testkit.Must(t, store.DB.Write(t.Context(), func(q *sqldb.Tx) error {
		store.BeginRestore(q, time.Time{})
		store.SetPhase(q, store.RestoreIn(q).ID, recovery.Done)
		return nil
	}))
}
