// Package transport is a small broker, and its transport. It uses only public names of Sekali. Unlike RabbitMQ's
// default, a topic is no queue here, and nothing can be delayed.
package transport

import (
	"context"
	"encoding/gob"
	"net"

	"github.com/sekali-mq/sekali/middleware/broker"
)

type operation int

const (
	declare operation = iota
	count
	toTopic
	toQueue
	subscribe // the connection counts as a consumer while it is open
	consume   // the server sends one record at a time, and the client answers true to ack it, or false
)

// request is the first value on a connection. The server answers it with a response.
type request struct {
	Operation    operation
	Topic, Queue string
	Records      []record
}

// response has the state of the request's queue.
type response = broker.Count

type record struct {
	UUID        string
	Metadata    map[string]string
	Payload     []byte
	Topic       string
	Redelivered bool
}

type connection struct {
	*net.TCPConn
	*gob.Encoder
	*gob.Decoder
}

func newConnection(conn net.Conn) *connection {
	return &connection{conn.(*net.TCPConn), gob.NewEncoder(conn), gob.NewDecoder(conn)}
}

// open sends a request on a new connection, and waits for the response.
func open(ctx context.Context, address string, req request) (*connection, response, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, response{}, broker.NotSent.Errorf("connect: %w", err)
	}
	keep := context.AfterFunc(ctx, func() { conn.Close() })
	defer keep()

	var res response
	c := newConnection(conn)
	err = c.Encode(req)
	if err == nil {
		err = c.Decode(&res)
	}
	if err != nil {
		c.Close()
		return nil, response{}, err
	}

	return c, res, nil
}

// call is open for a request that needs its connection no longer.
func call(ctx context.Context, address string, req request) (response, error) {
	c, res, err := open(ctx, address, req)
	if err == nil {
		c.Close()
	}

	return res, err
}
