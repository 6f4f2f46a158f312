package ops

import (
	"context"
	"database/sql"
	"iter"
	"net/http"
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
	// Memory lets Health use what it has seen before. Copies of a System share it. It can be nil.
	Memory *Memory
}

// Visit is what the program around the console knows of one request. An empty field leaves it to the console's Config.
type Visit struct {
	System *System
	User   string // has logged in already
	Viewer bool   // the user may change nothing
	Base   string // the console's path in the browser, with its last slash
}

// Console returns a *console.Handler for one request. Package console sets it, to keep Visit out of its API.
var Console func(console http.Handler, v Visit) http.Handler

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
