package format8

import (
	"context"
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/router/service"
)

// Moves is the queue and the consumer of Stock.
const Moves = "moves"

// The message types of Moves.
const (
	Booked   = "booked"
	Refunded = "refunded"
)

// Move is the body of a message in Moves. Its account is its lane.
type Move struct {
	Account string `json:"account"`
	ID      string `json:"id"`
}

// Stock is one instance of the service with stored retries.
type Stock struct {
	instance

	// Faults has the errors of the handler, by event ID.
	Faults map[string]error
}

// OpenStock starts a release that has handlers for these message types.
func OpenStock(t testing.TB, base *shop.Shop, types ...string) *Stock {
	t.Helper()
	s := &Stock{instance: open(t, base, base.URL, service.Config{})}
	s.DeclareQueue(Moves)

	for _, name := range types {
		topic := service.Topic[Move]{Name: Moves, Type: name}
		service.Handle(s.App, topic, s.apply, shop.WithHolds(service.Options{Lane: "json:/account"}, true))
	}

	return s
}

// NewMove returns a message that has every type of header. Its event ID is the account and the version.
func NewMove(account string, version int) amqp.Publishing {
	id := fmt.Sprint(account, "-", version)
	p := shop.Order("typed")
	p.Type = Booked
	p.ContentType = "application/json"
	p.MessageId = id
	p.Headers["event_id"] = id
	p.Headers["name"] = id
	p.Body = fmt.Appendf(nil, `{"account":%q,"id":%q}`, account, id)

	return p
}

// SendMoves publishes these versions of an account.
func (s *Stock) SendMoves(account string, versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		s.Publish(Moves, NewMove(account, version))
	}
}

func (s *Stock) apply(ctx context.Context, m Move) error {
	if err := s.Faults[m.ID]; err != nil {
		return err
	}

	return s.addEffect(ctx, m.Account, m.ID)
}

// Queue returns the part of the table sekali_queued that belongs to Moves.
func (s *Stock) Queue() queued.Queue {
	s.t.Helper()
	db, err := queued.Open(s.t.Context(), s.DB)
	shop.Must(s.t, err)

	return queued.NewQueue(db, shop.VirtualHost, Moves)
}

// Turn returns the lease that lets an instance read Moves.
func (s *Stock) Turn() queued.Turn {
	s.t.Helper()
	return s.Queue().Turn(wire.QueueName(shop.VirtualHost, Moves))
}

// View adds the stored rows, the held lanes, and the time at which the consumer last worked.
func (s *Stock) View() shop.View {
	s.t.Helper()
	v := s.Shop.View()
	format5.AddRows(s.t, v, s.Database, s.App)

	moves := s.Queue()
	format5.Edit(s.t, s.Database, func(q *sqldb.Tx) { v["held lanes"] = shop.FieldsOf(moves.Held(q)) })

	store, ok := inboxlink.Of(s.Inbox).Store.(sqldb.InboxStore)
	if !ok {
		s.t.Fatal("the store records no outages")
	}
	outages, err := store.Outages(s.t.Context(), Moves)
	shop.Must(s.t, err)
	v["outages"] = shop.FieldsOf(outages)

	return v
}
