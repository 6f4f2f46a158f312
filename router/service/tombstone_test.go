package service_test

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheTombstonesOfOneRunReachTheHandlerThatAsksForThem(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{Name: "shop", KeepSent: time.Hour})
	products := service.Topic[int]{Name: "products", RecordKey: strconv.Itoa}

	service.Handle(e.App, service.Topic[int]{Name: "purges"}, func(ctx context.Context, _ int) error {
		return errors.Join(products.PublishTombstone(ctx, e.App, 1), products.PublishTombstone(ctx, e.App, 2))
	}, service.Options{})
	service.HandleBatch(e.App, products, func(context.Context, []int) error { return nil }, service.Options{})
	service.HandleBatch(e.App, service.Topic[int]{Name: "products", Type: "gone"}, func(ctx context.Context, _ []int) error {
		key, _ := service.Tombstone(ctx)
		_, err := e.DB().ExecContext(ctx, "INSERT INTO effects (line) VALUES (?)", key)
		return err
	}, service.Options{Tombstones: true})
	start(t, e.App)

	send(t, e.App, "purges", "0")
	testkit.Until(t, "both keys are deleted", func() bool { return count(t, e.db, "effects WHERE line IN ('1', '2')") == 2 })
}
