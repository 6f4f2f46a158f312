package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
)

func sellToTenant[M any](ctx context.Context, _ M) error {
	if service.Metadata(ctx)["tenant"] != "acme" || service.Header(ctx, "Tenant") != "acme" {
		return errors.New("there is no tenant")
	}
	_, err := sell(ctx, "apple")
	return err
}

func onceWithTenant[M any](t *testing.T, s *sekalitest.Service[*sql.DB], msg M) {
	sekalitest.Once(t, s, msg, func(*sql.DB) func(context.Context, M) error { return sellToTenant[M] })
}

func TestAHandlerHasItsMetadata(t *testing.T) {
	t.Parallel()
	s, msg := sqlite(t), order()
	msg.Metadata.Set("tenant", "acme")

	onceWithTenant(t, s, msg)
	onceWithTenant(t, s, amqp.Delivery{MessageId: "order-1", Headers: amqp.Table{"tenant": "acme"}})
	s.Metadata = map[string]string{"tenant": "acme"}
	onceWithTenant(t, s, "a value")
}

func TestACallThatMayRepeatMustHappenOnceAtLeast(t *testing.T) {
	t.Parallel()
	s := sqlite(t)
	var mailed sekalitest.Counter

	sekalitest.OnceCall(t, s, order(), calls.Config{MayRepeat: true}, func(*sql.DB) message.NoPublishHandlerFunc {
		return func(msg *message.Message) error {
			mailed.Add("")
			return msg.Context().Err()
		}
	}, &mailed)

	got := reported(t, func(t testing.TB) {
		sekalitest.OnceCall(t, s, order(), calls.Config{MayRepeat: true}, func(db *sql.DB) message.NoPublishHandlerFunc {
			return func(msg *message.Message) error {
				var n int
				if db.QueryRowContext(msg.Context(), "SELECT n FROM stock").Scan(&n) == nil {
					mailed.Add("")
				}
				return nil
			}
		}, &mailed)
	})
	if !strings.Contains(got, "0 effects outside of the database instead of 1") {
		t.Errorf("a mail is lost, and the kit says %q", got)
	}
}
