package artemis

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/login"
	"github.com/sekali-mq/sekali/router/internal/amqpraw"
)

// goodbye limits the wait for the broker when a link or a connection is closed.
const goodbye = 3 * time.Second

// grace is how long an exchange with the broker may continue after its caller's context has ended. A write that
// hangs for longer costs the connection. So does a wait for credit, which lasts that long only for a body above 500 kB.
const grace = 2 * creditWait

// connection is a connection to one node, with one AMQP session.
type connection struct {
	address string
	name    atomic.Pointer[nodeName] // nil until the node was asked
	socket  net.Conn
	conn    *amqp.Conn
	session *amqp.Session
	ended   context.Context
	manager *manager
	senders senderPool
}

// dial tries each node once, beginning with the node that answered last. A backup does not listen.
func (b *transport) dial(ctx context.Context) (*connection, error) {
	c, node, err := hostlist.Race[*connection]{
		Nodes: len(b.nodes), First: int(b.lastNode.Load()), HeadStart: hostlist.FailoverHeadStart,
		Dial: b.dialNode, Close: (*connection).Close,
	}.Run(ctx)
	if err == nil {
		b.lastNode.Store(int64(node))
	}

	return c, err
}

func (b *transport) dialNode(ctx context.Context, node int) (*connection, error) {
	n := b.nodes[node]
	c, err := n.connect(ctx, b.config)
	if n.tls != nil {
		err = login.ExplainTLS(err)
	}
	if err != nil {
		return nil, fmt.Errorf("connect to Artemis at %s: %w", n.address, err)
	}

	return c, nil
}

func (n node) openSocket(ctx context.Context) (net.Conn, error) {
	if n.tls == nil {
		return new(net.Dialer).DialContext(ctx, "tcp", n.address)
	}
	config, err := n.files.Config(n.tls)
	if err != nil {
		return nil, err
	}
	socket, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", n.address)

	return socket, explainTLS(err)
}

func (n node) connect(ctx context.Context, config Config) (*connection, error) {
	ctx, cancel := context.WithTimeout(ctx, config.Timeout)
	defer cancel()

	socket, err := n.openSocket(ctx)
	if err != nil {
		return nil, err
	}
	conn, err := amqp.NewConn(ctx, amqpraw.NewConn(socket), &amqp.ConnOptions{
		ContainerID: cmp.Or(config.Service, "sekali") + "-" + rand.Text(),
		SASLType:    n.login, IdleTimeout: config.Timeout, WriteTimeout: config.Timeout,
	})
	if err != nil {
		socket.Close()
		return nil, explainLogin(err)
	}

	ended, end := context.WithCancelCause(context.Background())
	go func() {
		<-conn.Done()
		end(cmp.Or(readable(conn.Err()), errors.New("the connection was closed")))
	}()
	c := &connection{address: n.address, socket: socket, conn: conn, ended: ended}

	product, _ := conn.Properties()["product"].(string)
	if product != "" && !strings.Contains(strings.ToLower(product), "artemis") {
		c.Close()
		return nil, setupErrorf("the server is %.40q, and not Artemis: %s", product, adviceFor(product))
	}
	if c.session, err = conn.NewSession(ctx, nil); err != nil {
		c.Close()
		return nil, explainLogin(readable(err))
	}
	c.manager = &manager{conn: c, timeout: config.Timeout, turn: make(chan struct{}, 1)}

	return c, nil
}

// Ended implements redial.Conn.
func (c *connection) Ended() context.Context { return c.ended }

// Close implements redial.Conn.
func (c *connection) Close() {
	defer time.AfterFunc(goodbye, c.drop).Stop()
	_ = c.conn.Close()
	<-c.ended.Done()
}

// drop ends the connection at once. Nothing else interrupts a write of the library.
func (c *connection) drop() { c.socket.Close() }

// dropAfterGrace drops the connection when grace has passed after the end of ctx, unless stop was called before.
func (c *connection) dropAfterGrace(ctx context.Context) (stop func()) {
	later, cancel := linger.Context(ctx, grace)
	unwatch := context.AfterFunc(later, c.drop)

	return func() { unwatch(); cancel() }
}

// withGrace runs an exchange on a connection that others use, and lets it finish if ctx ends. The library does not
// write a frame whose context has ended, but it has numbered the delivery, and the broker ends the connection at the gap.
func withGrace[T any](ctx context.Context, exchange func(context.Context) (T, error)) (T, error) {
	later, cancel := linger.Context(ctx, grace)
	defer cancel()

	result, err := exchange(later)
	if errors.Is(err, context.Canceled) {
		err = cmp.Or(context.Cause(ctx), err)
	}

	return result, err
}

// checkSession drops a connection whose session the broker has ended, so that a new one is made.
func (c *connection) checkSession(err error) {
	if _, ended := errors.AsType[*amqp.SessionError](err); ended {
		c.drop()
	}
}

// link is an *amqp.Sender or an *amqp.Receiver.
type link interface {
	Close(ctx context.Context) error
}

// detach closes a link, and waits a short time for the broker's answer.
func detach(l link) {
	ctx, cancel := context.WithTimeout(context.Background(), goodbye)
	defer cancel()
	_ = l.Close(ctx)
}

// detachSoon closes a link in the background, also if the caller's context has ended.
func detachSoon(l link) { go detach(l) }
