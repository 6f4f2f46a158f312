package faultproxy

import (
	"testing"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"
)

// Request is one thing that a client asks of its server: a statement, or a method of AMQP.
type Request struct {
	// Name is a short description, such as "COMMIT after INSERT orders" or "basic.publish orders".
	Name string
	// Text tells requests of one name apart. It has no values, so it is the same each time a program repeats its work.
	Text string
	// Durable is whether the request changes the server for good: the commit of a write, a publish or an acknowledgement.
	Durable bool
	// Refusable is whether the request can have the fate Refused.
	Refusable bool

	unanswered bool // the protocol has no answer to it
}

// Fate is what happens to a request.
type Fate int

const (
	// Delivered is no fault.
	Delivered Fate = iota
	// RequestLost cuts the connection before the server gets the request.
	RequestLost
	// AnswerLost cuts the connection after the server has executed the request, and before the client gets the answer.
	AnswerLost
	// ExecutedLate cuts the client off at once, and passes the request to the server a second later, as a slow network can.
	ExecutedLate
	// Refused makes the server answer with an error, and leaves the connection open. PostgreSQL rolls back and reports a
	// full disk. RabbitMQ gets the message for FullQueue, and nacks it.
	Refused
)

const (
	// lateness is long enough for a client to reconnect and repeat its work.
	lateness = time.Second
	// answerLimit ends the wait for the answer to a request that is blocked, such as by a lock.
	answerLimit = 30 * time.Second
	// executionTime is what a server gets for a request that it does not answer.
	executionTime = 100 * time.Millisecond
)

// Decision is what the proxy does with a request.
type Decision struct {
	Fate Fate
	// BeforeCut, if set, runs just before the proxy cuts the connection to the server. If it kills the client, the
	// client never learns of a lost request or answer.
	BeforeCut func()
}

// Protocol is what the clients of a proxy speak: Postgres or AMQP.
type Protocol struct{ newParser func() parser }

// parser finds the requests in what one client sends.
type parser interface {
	// next returns the size of the first unit in data, or 0 if that unit is incomplete. A unit that is no request, such
	// as a heartbeat, has no name.
	next(data []byte) (size int, r Request)
	// refusal returns the bytes that replace a refusable request.
	refusal(request []byte) []byte
}

// interceptor is a protocol, and the function that decides about its requests.
type interceptor struct {
	protocol Protocol
	decide   func(Request) Decision
}

// NewIntercepting is New for a proxy that reads its clients' requests, and lets decide choose the fate of each. So a
// test can list the requests of a program, and then strike each in turn. Connections call decide concurrently. They must
// not use TLS. LoseRequest and LoseAnswer have no effect on this proxy.
func NewIntercepting(t testing.TB, upstream string, protocol Protocol, decide func(Request) Decision) *Proxy {
	t.Helper()
	return start(t, upstream, &interceptor{protocol: protocol, decide: decide})
}

// intercept moves the data from a client to the server, request by request.
func (t *toxic) intercept(stub *toxics.ToxicStub, c *conn, i *interceptor) {
	parser := i.protocol.newParser()

	var pending []byte
	for {
		size, request := parser.next(pending)
		if size == 0 {
			chunk, ok := t.take(stub, c)
			if !ok {
				return
			}
			c.request()
			pending = append(pending, chunk.Data...)
			continue
		}

		unit := &stream.StreamChunk{Data: pending[:size:size], Timestamp: time.Now()}
		pending = pending[size:]

		var decision Decision
		if request.Name != "" {
			decision = i.decide(request)
		}
		if decision.Fate == Refused {
			unit.Data = parser.refusal(unit.Data)
		}
		if !t.carryOut(stub, c, unit, request, decision) {
			return
		}
	}
}

// carryOut gives a request its fate, and reports whether the link goes on.
func (t *toxic) carryOut(stub *toxics.ToxicStub, c *conn, unit *stream.StreamChunk, r Request, d Decision) bool {
	if d.Fate == Delivered || d.Fate == Refused {
		return t.give(stub, c, unit)
	}

	fault := &Fault{beforeCut: d.BeforeCut, struck: make(chan struct{})}
	defer fault.strike(c)

	if d.Fate == RequestLost {
		return false
	}
	if d.Fate == ExecutedLate {
		c.cutClient()
		time.Sleep(lateness)
	}

	c.silenceServer(fault, false)
	if !t.give(stub, c, unit) {
		return false
	}
	c.silenceServer(fault, true)

	// RabbitMQ forgets a request whose connection ends too soon, so the cut waits for the answer.
	limit := answerLimit
	if r.unanswered {
		limit = executionTime
	}
	select {
	case <-c.dead:
	case <-time.After(limit):
	}

	return false
}
