package health

import (
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Unused is the state of an endpoint that no process serves, and that has had no request for an hour. A job has
// this state between its runs. The state is healthy.
const Unused dlq.ConsumerState = "unused"

// addEndpoint gives a row to a consumer of HTTP requests, or of App.Once. A paused one is among the Queues.
func (h *Health) addEndpoint(in inboxFacts, c inbox.Consumer) {
	if c.KeyRule != identity.RequestRule || c.Paused() {
		return
	}

	e := queues.Queue{Status: dlq.Status{Inbox: in.name, Consumer: c.Name, State: Unused}, Name: c.Name}
	in.complete(&e, c, h.Span)
	buckets := in.hour.Consumers[c.Name].Buckets
	if hasRecovered(in.hour.Consumers[c.Name], in.hour.Now) {
		e.Failing = nil
	}

	switch e.Processes = len(e.Instances); {
	case e.Processes > 0 || isStarting(in.hour, c.Service, in.running):
		e.State = dlq.Runs
	case len(buckets) > 0 && !strings.HasPrefix(c.Name, identity.OncePrefix):
		e.State, e.Since = dlq.Absent, buckets[len(buckets)-1].Start
		e.Why = "no process reports that it serves requests: start its service, or see in its log why it cannot write to its database"
	}
	h.Endpoints = append(h.Endpoints, e)
}

// hasRecovered reports that no request has failed for RecoveredAfter, and that the latest requests include a success.
// Silence alone proves nothing, because an endpoint's retries wait in its clients.
func hasRecovered(c history.Consumer, now time.Time) bool {
	return len(c.Errors) > 0 && now.Sub(c.Errors[0].Last) >= RecoveredAfter &&
		len(c.Buckets) > 0 && c.Buckets[len(c.Buckets)-1].Processed > 0
}
