package outbox

import (
	"errors"
	"fmt"
	"net/url"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware"
)

// The holder of a lease is a query string with these names. They cannot be in its target, which earlier releases
// compare with their own.
const (
	knowsOwners = "owners"
	sampleRoute = "route"
)

// routed is a target that maps topics to exchanges, as *rabbit.Publisher.
type routed interface {
	Route(topic string) (exchange, routingKey string)
}

var errOtherRouting = errors.New("another relay of this outbox has other Topics")

func (o *Outbox) newLease(target middleware.Confirmed) lease {
	holder := url.Values{"id": {uuid.NewString()}}
	if o.owner.column {
		holder.Set(knowsOwners, "1")
	}
	if t, ok := middleware.PublisherAs[routed](target); ok {
		exchange, key := t.Route("topic")
		holder.Set(sampleRoute, fmt.Sprintf("exchange %q with routing key %q", exchange, key))
	}

	l := lease{db: o.db, id: o.owner.leaseID(), holder: holder.Encode(), target: nameOf(target)}
	if o.owner.name != "" {
		l.target += ", for " + o.owner.name
	}
	return l
}

func parseHolder(holder string) url.Values {
	values, _ := url.ParseQuery(holder) // that of an earlier release is a UUID
	return values
}

// checkRouting refuses to share rows with a leader that sends them elsewhere.
func (l *lease) checkRouting(leader string) error {
	theirs, ours := parseHolder(leader).Get(sampleRoute), parseHolder(l.holder).Get(sampleRoute)
	if theirs == "" || ours == "" || theirs == ours {
		return nil
	}
	return fmt.Errorf(`%w: it sends "topic" to %s, this one to %s; give each service its own Owner in outbox.Config`,
		errOtherRouting, theirs, ours)
}
