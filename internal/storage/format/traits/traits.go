// Package traits describes how transports differ, so that no other code asks for a broker's name. A consumer records the
// traits of its transport, because the operators' tools often have no connection to the broker.
//
// The traits are in sekali_consumers.broker_traits, with a hash of the consumer's topology. They lapse when an older
// instance rewrites the topology. [Presume] maps a broker's name to traits where none are stored, as for older rows and for
// consumers on RabbitMQ. The traits that other modules need are in broker.Capabilities.
//
// An older instance can change the transport and keep the topology, as from package pubsub to package kafka. So the tools
// look for stored positions if either the traits or the name suggest them. In stored queue names, a broker's name takes the
// place of RabbitMQ's virtual host, so all brokers share one format.
package traits

import (
	"encoding/json"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Set has the traits of one transport. The zero value describes a transport that only implements broker.Broker. The JSON
// names are stored.
type Set struct {
	// VirtualHosts says that the broker's name is a virtual host, which an AMQP URL selects.
	VirtualHosts bool `json:"virtual_hosts"`
	// WireForm says that messages carry their AMQP properties, and that a copy keeps them with its UUID.
	WireForm bool `json:"wire_form"`
	// RetryQueues says that retries wait in one broker queue for each delay, where only the broker can count them.
	RetryQueues bool `json:"retry_queues"`
	// ExactQueues says that no queue is created on first use or deleted for inactivity, and that a queue delivers every
	// message that it counts.
	ExactQueues bool `json:"exact_queues"`
	// DatabaseQueues says that retries, redrives and dead letters wait in the service's database.
	DatabaseQueues bool `json:"database_queues"`
	// LockedLanes says that each run locks its lane in the database.
	LockedLanes bool `json:"locked_lanes,omitempty"`
	// LaneRule is the key rule that gives the messages of one consumer their lanes, or "". Only recorded traits have it.
	LaneRule string `json:"lane_rule,omitempty"`
	// Log says that consumers read topics from positions in their database. The broker has no queue to peek at or delete.
	Log bool `json:"log"`
	// OpaqueMessages says that a queue can hold kinds of JMS messages that the transport cannot read.
	OpaqueMessages bool `json:"opaque_messages"`
	// Addresses says that producers send to an address, whose queues are named ADDRESS::QUEUE.
	Addresses bool `json:"addresses"`
	// OpaquePubSubs says that the application brings its own publishers and subscribers. The broker's name then does not
	// tell where messages go, and only the application knows their lanes.
	OpaquePubSubs bool `json:"opaque_pubsubs,omitempty"`
	// Scheme begins the URL with which the CLI reaches the broker, and serves only for advice. It is empty without such a URL.
	Scheme string `json:"scheme"`
}

// Declarer is the optional interface of a transport with traits that broker.Capabilities lacks.
type Declarer interface{ Traits() Set }

// Traits implements Declarer.
func (s Set) Traits() Set { return s }

// CopiesPassRabbitMQ reports that retries, dead letters and redrives go through queues of RabbitMQ. Its publishers then
// route retries themselves, and the operators' tools send redrives without the service.
func (s Set) CopiesPassRabbitMQ() bool { return s.VirtualHosts && !s.DatabaseQueues }

// CountsUnacked reports that the depth of a queue is known to include the messages that consumers have received, and have
// not acknowledged. That is so on Kafka, ActiveMQ and Artemis.
func (s Set) CountsUnacked() bool { return s.Log || s.OpaqueMessages || s.Addresses }

// Encode returns the stored form.
func (s Set) Encode() string {
	text, _ := json.Marshal(s) //nolint:errchkjson // it has only booleans and strings
	return string(text)
}

// Decode reads the result of Encode. It presumes from the broker's name whatever the text lacks.
func Decode(broker, text string) Set {
	s := Presume(broker)
	if json.Unmarshal([]byte(text), &s) != nil {
		return Presume(broker)
	}

	return s
}

// Recorded returns the traits of a consumer's transport.
func Recorded(t driver.Topology) Set { return Decode(t.Broker, t.Traits) }
