package amqpdial_test

import (
	"context"
	"net"
	"net/url"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
)

func TestFrozenAddressOfANameIsPassedOver(t *testing.T) {
	u, err := url.Parse(testkit.RabbitMQ(t))
	if err != nil {
		t.Fatal(err)
	}
	frozen, err := net.Listen("tcp", "127.0.0.2:"+u.Port()) // the kernel accepts, and nothing answers
	if err != nil {
		t.Skip("no second loopback address: ", err)
	}
	defer frozen.Close()

	ips := []string{"127.0.0.2", u.Hostname()}
	u.Host = "cluster.invalid:" + u.Port()
	dialer := amqpdial.Dialer{
		URLs: []string{u.String()}, Timeout: time.Minute, Config: func() amqp.Config { return amqp.Config{} },
		Lookup: func(context.Context, string) ([]string, error) { return ips, nil },
	}

	conn, err := dialer.Dial(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.Close()
}
