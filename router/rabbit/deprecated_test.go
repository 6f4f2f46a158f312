package rabbit_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestDeprecatedRegisterAgreesWithTheFirstMessage(t *testing.T) {
	r := newRig(t)
	box, _ := r.shop()
	queue := r.queue(nil)

	refusing := rabbit.SubscriberConfig{Register: func(context.Context, string) error { return rabbit.ErrRefused }}
	if _, err := r.subscriber(refusing).Subscribe(t.Context(), queue); !errors.Is(err, rabbit.ErrNacked) {
		t.Errorf("Subscribe: %v", err)
	}

	idempotent, err := middleware.NewIdempotent(box, middleware.Config{})
	r.must(err)
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Register: idempotent.Register}), queue) //nolint:staticcheck // under test
	if _, ok, err := box.Consumer(t.Context(), queue); !ok {
		t.Fatalf("not registered at start: %v", err)
	}

	r.send(queue, amqp.Publishing{MessageId: "1"})
	msg := r.receive(msgs)
	defer msg.Ack()
	_, err = idempotent.Middleware(func(*message.Message) ([]*message.Message, error) { return nil, nil })(msg)
	r.must(err)
}

func TestDeprecatedClientCallsTheManagementAPI(t *testing.T) {
	r := newRig(t)
	var called atomic.Bool
	api := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { called.Store(true) }))
	defer api.Close()

	// Only this client trusts the certificate.
	config := rabbit.CheckConfig{Management: strings.Replace(api.URL, "//", "//user:password@", 1), Client: api.Client()}
	if _, err := rabbit.Check(t.Context(), r.conn, r.queue(nil), config); !called.Load() {
		t.Errorf("no request arrived: %v", err)
	}
}
