package ops

import (
	"context"
	"database/sql"
	"iter"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// System is everything that an operator can reach.
type System struct {
	// Letters is the table of dead letters. Only Explain works without it.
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
	// Transport is the broker that Broker counts, if its messages can be read.
	Transport broker.Broker
	// Host names the virtual host or broker that is meant while Broker is nil, if any.
	Host string
	// Unknown lists what could not be opened.
	Unknown []Unknown
	// Timeout limits the wait for one server that may be unavailable.
	Timeout time.Duration

	// whole is the system that In or Of has taken this part from, if that has several tables.
	whole *System
	// Embedded says that these are only the parts of the program that serves the console.
	Embedded bool
}

// Database of a service. Each part can be nil.
type Database struct {
	Name   string
	Inbox  *inbox.Inbox
	Outbox Outbox
	Calls  *calls.Ledger
	Order  *order.Store
	// Pool finds the dead letters and the audit log for a replay. It defaults to that of the Outbox.
	Pool *sql.DB
	// Responses is needed only to erase.
	Responses *endpoint.Store
	// Explain adds the server's name and the likely fix to an error of its driver.
	Explain func(error) error
}

// Outbox is all that users of the console must implement. An outbox.Outbox also has the interfaces below.
type Outbox interface {
	Unsent(ctx context.Context, key string) ([]letter.Unsent, error)
}

// OutboxMonitor says whether an outbox is stuck.
type OutboxMonitor interface {
	Waiting(ctx context.Context) (n int64, oldest time.Time, err error)
	CountAside(ctx context.Context) (int64, error)
	Target(ctx context.Context) (string, error)
}

// OutboxRoutes names the topics that wait for a queue.
type OutboxRoutes interface {
	Unrouted(ctx context.Context) ([]string, error)
}

// OutboxEraser deletes unsent and kept messages.
type OutboxEraser interface {
	EraseCaused(ctx context.Context, key string, n inbox.Note) (deleted int64, err error)
}

func (d Database) explain(err error) error {
	if d.Explain == nil {
		return err
	}

	return d.Explain(err)
}

// EachCall returns the calls in a state, or all if it is empty.
func EachCall(ctx context.Context, ledger *calls.Ledger, state string) iter.Seq2[calls.Call, error] {
	const page = 1000
	return func(yield func(calls.Call, error) bool) {
		for f := (calls.Filter{State: state, Limit: page}); ; {
			found, err := ledger.List(ctx, f)
			if err != nil {
				yield(calls.Call{}, err)
				return
			}
			for _, call := range found {
				if !yield(call, nil) {
					return
				}
				f.After = call.ID
			}
			if len(found) < page {
				return
			}
		}
	}
}
