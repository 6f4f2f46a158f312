package watermillcheck

import (
	"reflect"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// Disconnected reports whether a subscriber or publisher, also behind decorators, is known to have lost its broker. Only
// the Pub/Subs for AMQP and NATS can tell. It returns a function, because the fields of a decorator may change once it runs.
func Disconnected[T any](pubSub T) func() bool {
	var probes []func() bool
	for _, l := range layersOf(pubSub) {
		if probe := connectionProbe(l.value); probe != nil {
			probes = append(probes, probe)
		}
	}

	return func() bool {
		return slices.ContainsFunc(probes, func(lost func() bool) bool { return lost() })
	}
}

type (
	connection     interface{ IsConnected() bool }
	amqpWrapper    interface{ Closed() bool }
	amqpConnection interface{ IsClosed() bool }
)

// connectionProbe returns nil if v cannot tell.
func connectionProbe(v reflect.Value) func() bool {
	if v.Type().String() == "sekaliamqp.Publisher" { // its subscriber reports to Ready
		if own, ok := peek.Reach[connection](peek.Itself, v); ok {
			return func() bool { return !own.IsConnected() }
		}
	}

	switch stockType(v) {
	case "amqp.Subscriber", "amqp.Publisher":
		return amqpProbe(v)
	case "nats.Subscriber", "nats.Publisher", "jetstream.Subscriber", "jetstream.Publisher":
		for _, field := range []peek.Field{peek.JetStreamConn, peek.NATSConn} {
			conn, ok := peek.Reach[connection](field, v)
			if !ok {
				conn, ok = peek.Reach[connection](peek.NATSConn, field.Of(v)) // with JetStream
			}
			if ok {
				return func() bool { return !conn.IsConnected() }
			}
		}
	}

	return nil
}

// amqpProbe avoids the wrapper's IsConnected, which has a data race with each reconnect.
func amqpProbe(v reflect.Value) func() bool {
	wrapper, isWrapper := peek.Reach[amqpWrapper](peek.AMQPWrapper, v)
	dialing, hasLock := peek.Reach[*sync.Mutex](peek.AMQPConnectionLock, v)
	if !isWrapper || !hasLock {
		return nil
	}

	return func() bool {
		if wrapper.Closed() {
			return false
		}
		if !dialing.TryLock() {
			return true
		}
		defer dialing.Unlock()

		conn, ok := peek.Reach[amqpConnection](peek.AMQPConnection, v)

		return ok && conn.IsClosed()
	}
}
