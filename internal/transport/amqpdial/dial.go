// Package amqpdial connects to a node of a RabbitMQ cluster that answers, and keeps messages that the client cannot read
// from closing that connection.
package amqpdial

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// ErrPasswordFile means that the file of the URL parameter password_file cannot be read.
var ErrPasswordFile = errors.New("read the password_file of the URL")

// Dialer connects to a cluster. It is not safe for concurrent use.
type Dialer struct {
	// URLs are valid, and name one host each.
	URLs []string
	// Timeout limits one Dial.
	Timeout time.Duration
	// Config is called for each attempt, because the client erases credentials after a login.
	Config func() amqp.Config
	// Lookup resolves a host. Defaults to the system's resolver.
	Lookup func(ctx context.Context, host string) ([]string, error)

	lastURL, lastIP string
}

// node is a connection, and where it leads.
type node struct {
	conn    *amqp.Connection
	url, ip string
}

// Dial connects to the first node that completes a login. The node of the previous connection comes last.
// If user is not nil, it replaces the credentials of the URLs.
func (d *Dialer) Dial(ctx context.Context, user *url.Userinfo) (*amqp.Connection, error) {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()

	lastIP := d.lastIP
	won, err := race(ctx, after(d.URLs, d.lastURL), 0, func(ctx context.Context, raw string) (node, error) {
		return d.dialHost(ctx, raw, lastIP, user)
	})
	if err == nil {
		d.lastURL, d.lastIP = won.url, won.ip
	}

	return won.conn, err
}

// after rotates a list so that it ends with last.
func after(all []string, last string) []string {
	next := slices.Index(all, last) + 1
	return slices.Concat(all[next:], all[:next])
}

func (d *Dialer) dialHost(ctx context.Context, raw, lastIP string, user *url.Userinfo) (node, error) {
	uri, err := amqp.ParseURI(raw)
	if err != nil {
		return node{}, errors.New("the URL is not valid") // err would quote the password
	}
	login, doubt := withCredentials(raw, uri.Username, user)
	if doubt != nil && !errors.Is(doubt, textfile.ErrPadded) {
		return node{}, fmt.Errorf("%w: %w", ErrPasswordFile, doubt)
	}

	lookup := d.Lookup
	if lookup == nil {
		lookup = net.DefaultResolver.LookupHost
	}
	ips := []string{uri.Host}
	if d.Config().Dial == nil { // the application's own function may resolve the host behind a proxy
		ips, err = lookup(ctx, uri.Host)
	}
	if err != nil {
		return node{}, err
	}

	return race(ctx, after(ips, lastIP), balancerTries, func(ctx context.Context, ip string) (node, error) {
		conn, err := d.dialAddress(ctx, uri, login, net.JoinHostPort(ip, strconv.Itoa(uri.Port)))
		if doubt != nil && errors.Is(err, amqp.ErrCredentials) {
			err = fmt.Errorf("%w: %w", err, doubt)
		}
		return node{conn, raw, ip}, err
	})
}

// withCredentials returns the URL to log in with. The error is that of textfile.Password.
func withCredentials(raw, name string, user *url.Userinfo) (login string, err error) {
	u, _ := url.Parse(raw) // ParseURI has accepted it
	if file := u.Query().Get("password_file"); user == nil && file != "" {
		var password string
		password, err = textfile.Password(file)
		user = url.UserPassword(name, password)
	}
	if user == nil {
		return raw, nil
	}

	u.User = user
	return u.String(), err
}

// dialAddress logs in at one address. TLS verifies the host of the URL.
func (d *Dialer) dialAddress(ctx context.Context, uri amqp.URI, login, addr string) (*amqp.Connection, error) {
	config, err := withTLS(d.Config(), uri)
	if err != nil {
		return nil, err
	}
	tcp, err := dialTCP(ctx, config, addr)
	if err != nil {
		return nil, err
	}

	release := context.AfterFunc(ctx, func() { _ = tcp.Close() })
	server := &greeted{Conn: tcp}
	conn, err := logIn(ctx, socket{server}, config, uri, login)
	if !release() {
		err = fmt.Errorf("log in at %s: %w", addr, os.ErrDeadlineExceeded)
	}
	if err != nil {
		_ = tcp.Close()
		return nil, explainTLS(server.explain(err), config, uri)
	}

	// The client clears its deadline after the login, and sets the next one only when a frame arrives.
	if beat := conn.Config.Heartbeat; beat > 0 {
		_ = tcp.SetReadDeadline(time.Now().Add(beat * 3 / 2))
	}

	return conn, nil
}

// logIn opens an AMQP connection on a socket. It adds TLS itself, because the filter must read the decrypted frames.
func logIn(ctx context.Context, raw socket, config amqp.Config, uri amqp.URI, login string) (*amqp.Connection, error) {
	stream := secured(raw, config, uri)
	if encrypted, ok := stream.(*tls.Conn); ok {
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		login = "amqp" + login[len("amqps"):] // otherwise the client would add TLS again
	}

	frames := newFilter(stream)
	config.Dial = func(string, string) (net.Conn, error) { return frames, nil }
	conn, err := amqp.DialConfig(login, config)
	if err != nil {
		return nil, err
	}
	frames.start(conn.Config.FrameSize)

	return conn, nil
}

// dialTCP returns when ctx ends, even if the Dial of config does not.
func dialTCP(ctx context.Context, config amqp.Config, addr string) (net.Conn, error) {
	if config.Dial == nil {
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}

	var tcp net.Conn
	done := make(chan error)
	go func() {
		var err error
		tcp, err = config.Dial("tcp", addr)
		select {
		case done <- err:
		case <-ctx.Done():
			if err == nil {
				_ = tcp.Close()
			}
		}
	}()

	select {
	case err := <-done:
		return tcp, err
	case <-ctx.Done():
		return nil, fmt.Errorf("dial %s: %w", addr, os.ErrDeadlineExceeded)
	}
}

// socket ends a blocked write when heartbeats are missing. The client's shutdown would wait for that write.
type socket struct{ net.Conn }

// Read implements net.Conn.
func (s socket) Read(p []byte) (int, error) {
	memory.AwaitSpools()
	n, err := s.Conn.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		_ = s.SetWriteDeadline(time.Now())
	}

	return n, err
}
