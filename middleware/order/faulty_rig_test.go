package order_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// faultyRig is a consumer of the group "g" on SQLite. Its database fails where the test says, and its broker answers
// the first publishes with the errors in answers.
type faultyRig struct {
	rig

	pool    *faultdb.Pool
	log     testkit.Log
	answers chan error
}

func newFaultyRig(t *testing.T) *faultyRig {
	r := &faultyRig{pool: faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite")), answers: make(chan error, 1)}
	r.t, r.name, r.db = t, "stock", r.pool.DB
	r.released, r.dead = make(chan *message.Message, 100), make(chan *message.Message, 100)
	r.delayed = make(chan *message.Message, 100)
	testkit.Must(t, errors.Join(testinbox.Migrate(t, "sqlite", r.db), order.Migrate(t.Context(), r.db)))
	testkit.Exec(t, r.db, createTrails, "INSERT INTO trails VALUES ('g', 0)")

	var err error
	r.box, err = testinbox.Inbox(t, "sqlite", r.db, inbox.Config{Service: "test", Logger: quiet})
	testkit.Must(t, err)
	r.store, err = order.Open(t.Context(), r.db)
	testkit.Must(t, err)
	ordered, err := stack.New(r.box, r, stack.Options{
		Config: stack.Config{Consumer: r.name, Queue: r.name}, Order: r.store.By(order.Config{}), Delayer: r.delay, Logger: r.log.Logger(),
	})
	testkit.Must(t, err)
	testkit.Must(t, ordered.StartOrder(t.Context(), r.name))

	r.handle = ordered.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		return nil, record(msg.Context(), "g", msg.Metadata["digit"])
	})
	return r
}

func (r *faultyRig) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	select {
	case err := <-r.answers:
		return append([]error{err}, r.rig.PublishEach(ctx, topic, msgs[1:]...)...)
	default:
		return r.rig.PublishEach(ctx, topic, msgs...)
	}
}
