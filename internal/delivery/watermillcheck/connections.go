package watermillcheck

import (
	"reflect"
	"slices"
	"sync"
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
		if own, ok := reach[connection](v); ok {
			return func() bool { return !own.IsConnected() }
		}
	}

	switch stockType(v) {
	case "amqp.Subscriber", "amqp.Publisher":
		return amqpProbe(at(v, "ConnectionWrapper"))
	case "nats.Subscriber", "nats.Publisher", "jetstream.Subscriber", "jetstream.Publisher":
		for _, inner := range []reflect.Value{at(v, "nc"), at(v, "conn"), at(v, "connection")} {
			conn, ok := reach[connection](inner)
			if !ok {
				conn, ok = reach[connection](at(inner, "conn")) // with JetStream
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
	wrapper, isWrapper := reach[amqpWrapper](v)
	dialing, hasLock := reach[*sync.Mutex](at(v, "amqpConnectionLock"))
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

		conn, ok := reach[amqpConnection](at(v, "amqpConnection"))

		return ok && conn.IsClosed()
	}
}

// reach returns the address of v as a T, even if private fields have led to v.
func reach[T any](v reflect.Value) (found T, ok bool) {
	if !v.CanAddr() {
		return found, false
	}

	return reflect.TypeAssert[T](reflect.NewAt(v.Type(), v.Addr().UnsafePointer()))
}
