package outbox

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/middleware"
)

// The holder of a lease is a query string with these names. They cannot be in its target, which earlier releases
// compare with their own.
const (
	knowsOwners   = "owners"
	knowsKeeping  = "keeps"
	sampleRoute   = "route"
	serviceName   = "service"
	unroutedTopic = "unrouted" // see Outbox.Unrouted
	failedTopic   = "failed"   // see causes
	failedCause   = "cause"
)

// routed is a target that maps topics to exchanges, as *rabbit.Publisher.
type routed interface {
	Route(topic string) (exchange, routingKey string)
}

var errOtherRouting = errors.New("another relay of this outbox has other Topics")

func (o *Outbox) newLease(service string, target middleware.Confirmed) lease {
	holder := url.Values{"id": {uuid.NewString()}, knowsKeeping: {"1"}}
	holder.Set(serviceName, cmp.Or(o.config.Service, o.owner.name, service))
	if o.owner.column {
		holder.Set(knowsOwners, "1")
	}
	if t, ok := middleware.PublisherAs[routed](target); ok {
		exchange, key := t.Route("topic")
		holder.Set(sampleRoute, fmt.Sprintf("exchange %q with routing key %q", exchange, key))
	}

	l := lease{db: o.db, log: o.config.Logger, id: o.owner.leaseID(), holder: holder.Encode(), target: nameOf(target)}
	l.checkLeader, l.causes = o.checkLeader, make(causes)
	if o.owner.name != "" {
		l.target += ", for " + o.owner.name
	}
	return l
}

func parseHolder(holder string) url.Values {
	values, _ := url.ParseQuery(holder) // that of an earlier release is a UUID
	return values
}

// holderNow returns the holder with the topics that wait, and why.
func (l *lease) holderNow() string {
	parts := append([]string{l.holder}, l.causes.query()...)
	for _, topic := range l.unrouted() {
		parts = append(parts, unroutedTopic+"="+url.QueryEscape(fmt.Sprintf("%.255s", topic)))
	}
	return strings.Join(parts, "&")
}

func (l *lease) sameService(leader string) bool {
	service := parseHolder(leader).Get(serviceName)
	return service != "" && service == parseHolder(l.holder).Get(serviceName)
}

// checkRouting refuses to share rows with a leader of another service that sends them elsewhere.
func (l *lease) checkRouting(leader string) error {
	if l.sameService(leader) {
		return nil
	}

	theirs, ours := parseHolder(leader).Get(sampleRoute), parseHolder(l.holder).Get(sampleRoute)
	if theirs == "" || ours == "" || theirs == ours {
		return nil
	}
	return fmt.Errorf(`%w: it sends "topic" to %s, this one to %s; give each service its own Owner in outbox.Config; `+
		"if both are one service, first deploy it with Service set there, then change Topics",
		errOtherRouting, theirs, ours)
}
