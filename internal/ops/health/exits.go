package health

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// explainExits gives the error that last ended a service to its absent consumers that have not run since. If there are
// none, as after a first start, the error is a notice until another instance of the service reports.
func (h *Health) explainExits(database string, r history.Report) {
	for _, in := range r.Instances {
		later := func(o history.Instance) bool { return o.Service == in.Service && o.Seen.After(in.Seen) }
		failedLater := func(o history.Instance) bool { return later(o) && o.Exit != nil }
		if in.Exit == nil || slices.ContainsFunc(r.Instances, failedLater) {
			continue
		}

		cause, _, _ := strings.Cut(in.Exit.Text, "\n")
		why := fmt.Sprintf("the service has ended with an error at %s, on %s: %s", utc(in.Exit.Since), in.Process, cause)
		isLast := !slices.ContainsFunc(r.Instances, later)
		shown := false
		for i, q := range h.Queues {
			own := q.Inbox == database && q.Service == in.Service
			missing := q.Broker != nil && q.Broker.Missing
			ranSince := q.Processes > 0 || q.Since.After(in.Seen)
			if own && q.State == dlq.Absent && !missing && !ranSince {
				h.Queues[i].Why = why
				h.Queues[i].Diagnosed = isLast
				shown = true
			}
		}
		if isLast && !shown {
			h.Notices = append(h.Notices, Notice{Database: database, Service: in.Service, Text: why})
		}
	}
}
