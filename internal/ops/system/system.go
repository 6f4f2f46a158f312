package system

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// System is everything that an operator can reach. Build it with New and the methods that set and add its parts.
type System struct {
	// Letters is the table of dead letters. Only trace.Explain works without it.
	Letters *dlq.Letters
	// Name of that table. Defaults to SharedTable.
	Name string
	// StandIn says that Letters is not one of the Tables: it only lists the consumers of all inboxes.
	StandIn bool
	// Own has the further tables in the services' databases, each once.
	Own []Table
	// Aliases maps other names of a table to its name.
	Aliases map[string]string
	// Databases of the services.
	Databases []Database
	// Broker is nil if none was named.
	Broker dlq.Broker
	// ProbeBroker returns why Broker is unavailable, without the name of a queue. It can be nil.
	ProbeBroker func(context.Context) error
	// Transport is the broker that Broker counts, if its messages can be read.
	Transport broker.Broker
	// Host names the virtual host or broker that is meant while Broker is nil, if any.
	Host string
	// Unknown lists what could not be opened.
	Unknown []Unknown
	// Timeout limits the wait for one server that may be unavailable.
	Timeout time.Duration

	// Whole is the system that In or Of has taken this part from, if that has several tables.
	Whole *System
	// Embedded says that these are only the parts of the program that serves the console.
	Embedded bool

	accounts letter.Accounts // of Letters
}

// New returns a system with the table of dead letters that all inboxes judge, which can be nil.
func New(letters *dlq.Letters, timeout time.Duration) *System {
	s := &System{Timeout: timeout}
	s.SetLetters(letters)

	return s
}

// SetLetters replaces the table that New was given.
func (s *System) SetLetters(letters *dlq.Letters) {
	if s.Letters = letters; letters != nil {
		s.accounts = letter.AccountsOf(letters)
	}
}

// SetStandIn gives a system without a shared table the Letters that list the consumers of all inboxes.
func (s *System) SetStandIn(letters *dlq.Letters) { s.Letters, s.StandIn = letters, true }

// SetTransport gives the system a broker whose messages it can count and read.
func (s *System) SetTransport(b broker.Broker) {
	s.Broker, s.Transport, s.Host = port.DepthsOf(b), b, b.Name()
}

// AddTable adds the table of dead letters in the database of a service.
func (s *System) AddTable(name string, letters *dlq.Letters) {
	s.Own = append(s.Own, Table{Letters: letters, Name: name, Accounts: letter.AccountsOf(letters), Own: true})
}

// AddDatabase adds the database of a service.
func (s *System) AddDatabase(stores Stores) { s.Databases = append(s.Databases, NewDatabase(stores)) }

// AddUnknown records that a part could not be opened.
func (s *System) AddUnknown(kind Part, name string, err error) {
	s.Unknown = append(s.Unknown, Unknown{Kind: kind, Name: name, Err: err})
}
