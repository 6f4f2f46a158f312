package main

import (
	"context"
	"io"
	"net"
	"strconv"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"
)

// link is a TCP proxy to the broker, whose connections can be cut. The service owns its channels, so this is how the
// example makes it lose an ack.
type link struct {
	url      string // of the broker, through the link
	listener net.Listener

	mu    sync.Mutex
	conns []net.Conn
}

func openLink(ctx context.Context, broker string) (*link, error) {
	uri, err := amqp.ParseURI(broker)
	if err != nil {
		return nil, err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	target := net.JoinHostPort(uri.Host, strconv.Itoa(uri.Port))
	address := listener.Addr().(*net.TCPAddr) //nolint:forcetypeassert // the network is "tcp"
	uri.Host = address.IP.String()
	uri.Port = address.Port
	l := &link{url: uri.String(), listener: listener}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return // closed
			}
			go l.forward(ctx, client, target)
		}
	}()

	return l, nil
}

func (l *link) forward(ctx context.Context, client net.Conn, target string) {
	defer client.Close()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}

	l.mu.Lock()
	l.conns = append(l.conns, client)
	l.mu.Unlock()

	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}

// cut closes all connections. New ones are accepted.
func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, conn := range l.conns {
		_ = conn.Close()
	}
	l.conns = nil
}

func (l *link) close() {
	_ = l.listener.Close()
	l.cut()
}
