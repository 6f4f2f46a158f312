package amqpdial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// goodbyeTimeout limits the wait for the broker's answer to a close.
const goodbyeTimeout = 200 * time.Millisecond

// Visitor makes RabbitMQ 4 count a queue as used, without taking a message from it. It is not safe for concurrent use.
//
// A consumer of AMQP 0-9-1 always gets messages, because a prefetch of 0 means no limit. A receiver of AMQP 1.0, which
// RabbitMQ 4 speaks on the same port, gets none until it grants credit. So a Visitor attaches a receiver and detaches it
// at once. That needs only the read permission.
type Visitor struct{ conn net.Conn }

// DialVisitor logs in at the first node that accepts it. Unlike Dial, it may be called concurrently.
func (d *Dialer) DialVisitor(ctx context.Context, user *url.Userinfo) (*Visitor, error) {
	var errs []error
	for _, raw := range d.URLs {
		v, err := d.dialVisitor(ctx, raw, user)
		if err == nil {
			return v, nil
		}
		errs = append(errs, err)
	}

	return nil, fmt.Errorf("log in with AMQP 1.0: %w", errors.Join(errs...))
}

func (d *Dialer) dialVisitor(ctx context.Context, raw string, user *url.Userinfo) (*Visitor, error) {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()

	uri, err := loginURI(raw, user)
	if err != nil {
		return nil, err
	}
	config, err := withTLS(d.Config(), uri)
	if err != nil {
		return nil, err
	}
	conn, err := dialTCP(ctx, config, net.JoinHostPort(uri.Host, strconv.Itoa(uri.Port)))
	if err != nil {
		return nil, err
	}

	v := &Visitor{conn: secured(conn, config, uri)}
	if err := v.within(ctx, func() error { return v.logIn(config, uri) }); err != nil {
		_ = conn.Close()
		return nil, err
	}

	return v, nil
}

// loginURI returns a URL with the credentials that a login uses.
func loginURI(raw string, user *url.Userinfo) (amqp.URI, error) {
	errInvalid := errors.New("the URL is not valid") // the parser's error would quote the password

	uri, err := amqp.ParseURI(raw)
	if err != nil {
		return amqp.URI{}, errInvalid
	}
	login, err := withCredentials(raw, uri.Username, user)
	if err != nil && !errors.Is(err, textfile.ErrPadded) {
		return amqp.URI{}, fmt.Errorf("%w: %w", ErrPasswordFile, err)
	}
	uri, err = amqp.ParseURI(login)
	if err != nil {
		return amqp.URI{}, errInvalid
	}

	return uri, nil
}

// authentication returns the mechanism that a login with AMQP 0-9-1 prefers.
func authentication(config amqp.Config, uri amqp.URI) amqp.Authentication {
	if len(config.SASL) > 0 {
		return config.SASL[0]
	}
	if len(uri.AuthMechanism) > 0 && strings.EqualFold(uri.AuthMechanism[0], "external") {
		return &amqp.ExternalAuth{}
	}

	return uri.PlainAuth()
}

// logIn authenticates, and opens the connection and its only session.
func (v *Visitor) logIn(config amqp.Config, uri amqp.URI) error {
	if err := greet(v.conn, saslHeader); err != nil {
		return err
	}
	auth := authentication(config, uri)
	outcome, err := request(v.conn, saslOutcome, frame(saslInit, symbol(auth.Mechanism()), bytesOf(auth.Response())))
	if err != nil {
		return err
	}
	if !isAccepted(outcome) {
		return errors.New("the broker has refused the login")
	}

	if err := greet(v.conn, amqpHeader); err != nil {
		return err
	}
	virtualHost := cmp.Or(config.Vhost, uri.Vhost)
	_, err = request(v.conn, openConnection, frame(openConnection, text("sekali (keeps queues)"), text("vhost:"+virtualHost)))
	if err != nil {
		return err
	}
	_, err = request(v.conn, beginSession, frame(beginSession, null, zero, zero, zero))

	return err
}

// Visit attaches to a queue and detaches again. After an error, the Visitor can only be closed.
func (v *Visitor) Visit(ctx context.Context, queue string) error {
	address := "/queues/" + strings.ReplaceAll(url.QueryEscape(queue), "+", "%20")
	const handle, asReceiver, closed = zero, yes, yes
	attach := frame(attachLink, text("visit"), handle, asReceiver, null, null, described(source, text(address)), described(target))
	detach := frame(detachLink, handle, closed)

	// Both frames leave together. A process that froze between them would remain a consumer, and keep others from the queue.
	return v.within(ctx, func() error {
		_, err := request(v.conn, detachLink, attach+detach)
		return err
	})
}

// Close says goodbye, so that the broker logs no lost connection.
func (v *Visitor) Close() {
	_ = v.conn.SetDeadline(time.Now().Add(goodbyeTimeout))
	_, _ = request(v.conn, closeConnection, frame(closeConnection))
	_ = v.conn.Close()
}

// within makes an exchange with the broker fail when ctx ends.
func (v *Visitor) within(ctx context.Context, exchange func() error) error {
	release := context.AfterFunc(ctx, func() { _ = v.conn.SetDeadline(time.Now()) })
	err := exchange()
	if !release() {
		return context.Cause(ctx)
	}

	return err
}
