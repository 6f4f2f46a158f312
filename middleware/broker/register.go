package broker

import (
	"fmt"
	"log/slog"
	"sync"
)

// URLConfig has the settings of a service that apply to every transport. All others are parameters of the URL.
type URLConfig struct {
	// Service is the name of the service. It is empty in the CLI, which subscribes to no topic.
	Service string
	// PubSub gives each service its own copy of a topic's messages. Defaults to false: a topic is a queue.
	PubSub bool
	// NoDeclare forbids creating queues and topics. Defaults to false.
	NoDeclare bool
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// Opener makes a Broker from a URL. It must not wait for the server, and its errors must not contain the password.
type Opener func(url string, c URLConfig) (Broker, error)

var openers sync.Map // by scheme

// Register lets service.Open take the URLs of a scheme, such as "artemis". A transport calls it in an init function, so
// that a blank import is enough. It panics if the scheme is registered already.
func Register(scheme string, open Opener) {
	if _, taken := openers.LoadOrStore(scheme, open); taken {
		panic(fmt.Sprintf("broker: scheme %q is registered twice", scheme))
	}
}

// Registered returns the Opener of a scheme, or nil.
func Registered(scheme string) Opener {
	found, _ := openers.Load(scheme)
	open, _ := found.(Opener)

	return open
}
