package letter

import (
	"cmp"
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var errUncommitted = broker.Refused.Errorf("its context has an open transaction, so it would leave before the commit: " +
	"publish it through the outbox (in a service, with app.Publisher or Topic.Publish), " +
	"or give it context.Background() to send it even if the transaction is rolled back")

// RefuseUncommitted returns one error for each message if ctx, or the context of any message, has an open transaction.
// Otherwise it returns nil. topics[i] is the topic of msgs[i].
//
// An event that a handler sends straight to the broker can be read before the handler's writes, survives their rollback,
// and is sent again by each retry. So every publisher of events asks here first. The transaction fails, too, because a
// handler that only logs the error would commit without its event.
func RefuseUncommitted(ctx context.Context, topics []string, msgs []*message.Message) []error {
	for i, msg := range msgs {
		tx := cmp.Or(openTx(ctx), openTx(msg.Context()))
		if tx == nil || IsQueue(ctx, topics[i]) || IsQueue(msg.Context(), topics[i]) { // a copy is no effect of the handler
			continue
		}

		err := tx.Abort(driver.ConfigErrorf("publish", "the message to %q was not sent: %w", topics[i], errUncommitted))

		return slices.Repeat([]error{err}, len(msgs))
	}

	return nil
}

// openTx returns the innermost transaction of ctx that has not ended, or nil.
func openTx(ctx context.Context) *txn.Tx {
	tx := txn.From(ctx)
	for tx != nil && !tx.Open() {
		tx = tx.Outer
	}

	return tx
}
