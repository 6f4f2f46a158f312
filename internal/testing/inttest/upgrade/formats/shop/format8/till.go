package format8

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The queues of Till. The first two are also its consumers.
const (
	Sales    = "sales"
	Charges  = "charges"
	Receipts = "receipts"
)

// Sale is the body of the messages of Till.
type Sale struct {
	ID string `json:"id"`
}

// Till is one instance of the service with aliases. The key of a sale is its ID. Format 2 could not read a compressed
// body and took the message ID, so that is the alias of a compressed sale.
type Till struct {
	instance

	// Repaired ends the faults: sales succeed at once, and the provider loses no response.
	Repaired bool

	outcomes map[string]chan inbox.Outcome // by consumer
}

// OpenTill starts on the tables as they are.
func OpenTill(t testing.TB, base *shop.Shop) *Till {
	t.Helper()
	const mostDeliveries = 100
	s := &Till{outcomes: map[string]chan inbox.Outcome{
		Sales:   make(chan inbox.Outcome, mostDeliveries),
		Charges: make(chan inbox.Outcome, mostDeliveries),
	}}
	s.instance = open(t, base, base.URL, service.Config{
		Hooks:  inbox.Hooks{Done: s.done},
		Router: shop.RouterConfig(),
	})
	s.DeclareQueues(Sales, Charges)
	s.DeclareQueue(Receipts)

	options := service.Options{Key: "json:/id, message-id"}
	remembers := calls.Config{Timeout: 20 * time.Second, Remembers: format2.Century}
	service.Handle(s.App, service.Topic[Sale]{Name: Sales}, s.sell, options)
	service.HandleCall(s.App, service.Topic[Sale]{Name: Charges}, service.Topic[Sale]{Name: Receipts}, s.charge, remembers, options)

	return s
}

// PlainSale returns a message that has only one key.
func PlainSale(id string) amqp.Publishing {
	return amqp.Publishing{ContentType: "application/json", Body: fmt.Appendf(nil, `{"id":%q}`, id)}
}

// GzippedSale returns a message that has an alias. Recorded fingerprints cover its bytes, which package gzip may
// choose differently in each version of Go. So the body is one stored block, written by hand.
func GzippedSale(id, alias string) amqp.Publishing {
	p := PlainSale(id)
	size := uint16(len(p.Body))

	const headerAndFinalBlock = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff\x01"
	body := binary.LittleEndian.AppendUint16([]byte(headerAndFinalBlock), size)
	body = binary.LittleEndian.AppendUint16(body, ^size)
	body = append(body, p.Body...)
	body = binary.LittleEndian.AppendUint32(body, crc32.ChecksumIEEE(p.Body))
	body = binary.LittleEndian.AppendUint32(body, uint32(size))

	p.Body = body
	p.ContentEncoding = "gzip"
	p.MessageId = alias

	return p
}

func (s *Till) sell(ctx context.Context, sale Sale) error {
	if sale.ID == "retried" && !s.Repaired {
		return inbox.RetryAfter(errors.New("busy"), time.Hour)
	}

	return s.addEffect(ctx, sale.ID, sale.ID)
}

// charge notes the key of each request outside of any transaction, as a provider would.
func (s *Till) charge(ctx context.Context, sale Sale) (Sale, error) {
	_, err := s.DB.Exec(fmt.Sprintf("INSERT INTO requests VALUES ('%s', '%s')", sale.ID, calls.Key(ctx)))
	if err != nil || s.Repaired {
		return sale, err
	}

	return sale, inbox.RetryAfter(errors.New("no answer"), time.Hour)
}

func (s *Till) done(_ context.Context, e inbox.Event) {
	s.outcomes[e.Claim.Consumer] <- e.Outcome
}

// Sell publishes a message to Sales and returns its outcome. No other sale may be on its way.
func (s *Till) Sell(p amqp.Publishing) inbox.Outcome {
	s.t.Helper()
	return s.deliver(Sales, p)
}

// Charge is Sell for Charges. It fails the test after another outcome.
func (s *Till) Charge(p amqp.Publishing, want inbox.Outcome) {
	s.t.Helper()
	if got := s.deliver(Charges, p); got != want {
		s.t.Errorf("the outcome of %q is %s, want %s", p.Body, got, want)
	}
}

func (s *Till) deliver(queue string, p amqp.Publishing) inbox.Outcome {
	s.t.Helper()
	s.Publish(queue, p)
	shop.Await(s.t, "the outcome of "+string(p.Body), func() bool { return len(s.outcomes[queue]) > 0 })

	return <-s.outcomes[queue]
}

// View adds the calls. It leaves out the claims, because they include the rows that link a key to its alias. What
// those rows mean shows in the outcomes of copies.
func (s *Till) View() shop.View {
	s.t.Helper()
	v := shop.View{}

	consumers, err := s.Inbox.Consumers(s.t.Context())
	shop.Must(s.t, err)
	shop.Add(v, "consumer", consumers)

	all, err := s.App.Calls().List(s.t.Context(), calls.Filter{})
	shop.Must(s.t, err)
	shop.Add(v, "call", all)

	return v
}
