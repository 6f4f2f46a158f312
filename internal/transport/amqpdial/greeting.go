package amqpdial

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/scheme"
)

// greeted is a connection that remembers the first bytes of the server.
type greeted struct {
	net.Conn

	first atomic.Pointer[[]byte]
}

// Read implements net.Conn.
func (g *greeted) Read(p []byte) (int, error) {
	n, err := g.Conn.Read(p)
	if n > 0 && g.first.Load() == nil {
		g.first.Store(new(bytes.Clone(p[:min(n, 16)])))
	}

	return n, err
}

// explain replaces the error of a handshake if the server speaks AMQP 1.0 or OpenWire.
func (g *greeted) explain(err error) error {
	const tlsHandshake = 0x16

	first := g.first.Load()
	if first == nil {
		return err
	}

	tls := ""
	switch e, _ := errors.AsType[*amqp.Error](err); {
	case bytes.HasPrefix(*first, []byte("AMQP")), bytes.Contains(*first, []byte("ActiveMQ")):
	case (*first)[0] == tlsHandshake && e != nil && e.Reason == amqp.ErrFrameTooLarge.Error():
		tls = "+ssl" // the client has read the greeting as a frame's size
	default:
		return err
	}

	return fmt.Errorf("%w, because it is no RabbitMQ: for Artemis, begin the URL with artemis%s://, and %s; for ActiveMQ "+
		"Classic, use stomp%[2]s:// and the port of its STOMP connector", scheme.ErrOtherURL, tls, scheme.ImportArtemis)
}
