package health

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// crashLoop deaths for each running instance are no accident, such as the loss of a machine.
	crashLoop = 3
	// stableAfter is how long after its last death a service that runs is no problem any more.
	stableAfter = 2 * time.Minute
	// overdue is when the next heartbeat of a live instance has come.
	overdue = history.Every + 2*time.Second
)

// Restarts are the instances of a service that have ended without a shutdown within history.CrashWindow.
type Restarts struct {
	Database string    `json:"inbox"`
	Service  string    `json:"restarting"`
	Count    int       `json:"deaths"`
	Last     time.Time `json:"last"`
}

// Advice names the likely causes.
func (r Restarts) Advice() advice.Text {
	return advice.Textf("service %s has died %s within %.0f minutes, last at %s: see the end of its log, and its memory limit. "+
		"If a message crashes it, that may be a dead letter by now: %s",
		r.Service, advice.Plural(r.Count, "time"), history.CrashWindow.Minutes(), utc(r.Last), advice.DLQKinds)
}

// addRestarts comes after the instances and queues of an inbox.
func (h *Health) addRestarts(database string, r history.Report) {
	services := make(map[string]bool)
	for _, in := range r.Instances {
		services[in.Service] = true
	}

	for _, service := range slices.Sorted(maps.Keys(services)) {
		deaths, running, down := slices.Clone(r.Crashes[service]), 0, h.isDisconnected(database, service)
		for _, in := range r.Instances {
			switch {
			case in.Service != service || !in.Running:
			case down && !history.AnyLasting(in.Stalls) && r.Now.Sub(in.Seen) > overdue: // it has not been silent for long yet
				deaths = append(deaths, in.Seen)
			case !down && r.Now.Sub(in.Seen) <= history.Every:
				running++
			}
		}
		if len(deaths) == 0 {
			continue
		}

		found := Restarts{database, service, len(deaths), slices.MaxFunc(deaths, time.Time.Compare)}
		if found.Count < crashLoop*max(1, running) || !down && r.Now.Sub(found.Last) > stableAfter {
			continue
		}

		h.Restarts = append(h.Restarts, found)
		for i, q := range h.Queues {
			if q.Inbox == database && q.Service == service && q.State == dlq.Absent && (q.Broker == nil || !q.Broker.Missing) {
				h.Queues[i].Why = "its service has died " + advice.Plural(found.Count, "time")
				h.Queues[i].Diagnosed = true
			}
		}
	}
}

func (h *Health) isDisconnected(database, service string) bool {
	return slices.ContainsFunc(h.Queues, func(q queues.Queue) bool {
		return q.Inbox == database && q.Service == service && q.State == dlq.Absent
	})
}

// isStarting reports that an instance of a service has just written. Its consumers' heartbeats begin a moment later.
func isStarting(r history.Report, service string, consuming map[string][]queues.Instance) bool {
	return slices.ContainsFunc(r.Instances, func(in history.Instance) bool {
		for _, others := range consuming {
			if slices.ContainsFunc(others, func(o queues.Instance) bool { return o.Process == in.Process }) {
				return false
			}
		}
		return in.Service == service && in.Running && r.Now.Sub(in.Seen) < history.Every/2
	})
}

// lastIsUnended reports whether the process of a consumer that has written last has recorded no shutdown.
func lastIsUnended(processes []inbox.Process, consumer string) (unended bool) {
	var last time.Time
	for _, p := range processes {
		if p.Ended {
			p.Seen = p.Since
		}
		if p.Consumer == consumer && p.Seen.After(last) {
			last = p.Seen
			unended = !p.Ended
		}
	}

	return unended
}

// hasLeftItsQueue reports that a consumer is absent from an existing queue, although an instance of it sends heartbeats.
func hasLeftItsQueue(q queues.Queue) bool {
	return q.State == dlq.Absent && len(q.Instances) > 0 && q.Broker != nil && !q.Broker.Missing
}

// explainAbsence concerns the absent consumers of instances that run. An instance reports that it cannot reach the
// broker only after stall.After, and until then only its log has the cause.
func (h *Health) explainAbsence() {
	for i, q := range h.Queues {
		if _, stalls := oldestStall(q); hasLeftItsQueue(q) && stalls == 0 && !q.Diagnosed && q.HandBack == nil {
			h.Queues[i].Why = "no process is connected to the queue, although an instance has just sent a heartbeat: " +
				"its log says whether it has lost the broker or its database, or has died since"
		}
	}

	for _, in := range h.Instances {
		at := slices.IndexFunc(in.Stalls, func(s history.Stall) bool { return s.Part == history.Broker })
		for i, q := range h.Queues {
			missing := q.Broker != nil && q.Broker.Missing
			own := at >= 0 && q.Inbox == in.Database && q.Service == in.Service
			if _, stalls := oldestStall(q); own && stalls == 0 && q.State == dlq.Absent && !missing {
				cause, _, _ := strings.Cut(in.Stalls[at].Text, "\n") // the other lines repeat it for each queue
				h.Queues[i].Why = cause + ". To check the broker from here: " + advice.InboxCheck.String()
				h.Queues[i].Since = in.Stalls[at].Since
				h.Queues[i].Diagnosed = true
			}
		}
	}
}

// explainSilence says why consumers send no heartbeat. One that cannot write stays connected to the broker at first.
// When its circuit breaker opens, it leaves its queue and cannot record why, so it looks like one that was killed.
func (h *Health) explainSilence(ctx context.Context, d system.Database) {
	known := sync.OnceValue(func() string { return writeObstacle(ctx, d) })
	obstacle := func() string { return cmp.Or(known(), likelyObstacles(d)) }

	for i := range h.Queues {
		q := &h.Queues[i]
		if q.Inbox != d.Name {
			continue
		}

		connected := q.State == dlq.Silent && q.Broker != nil && q.Broker.Consumers > 0
		switch {
		case connected && len(q.Instances) == 0 && q.TakenOver:
			q.Why = "its Kafka group has members, but no instance sends a heartbeat. If the old consumer " +
				"has returned without a hand-back, it never gets the stored retries and dead letters: see " +
				advice.Manual + "operations/kafka.md#roll-back for that. Otherwise " + obstacle()
		case connected:
			q.Why = "connected to the broker, but cannot write to its database: " + obstacle()
		case h.mayBeCutOff(*q) && known() != "":
			q.State = dlq.Silent
			q.Why = "it has recorded no shutdown, and may be unable to write to its database: " + known()
			q.Diagnosed = true
		}
	}
}

// mayBeCutOff reports that a consumer has vanished without a known cause, and that its service has not written since. An
// operator may read from a replica, so a later heartbeat counts for more than a server that is read-only.
func (h *Health) mayBeCutOff(q queues.Queue) bool {
	vanished := (q.State == dlq.Absent || q.State == dlq.Silent) && q.Down() && q.Unended
	_, stalls := oldestStall(q)
	explained := q.Diagnosed || stalls > 0 || q.HandBack != nil || q.MoveTo != "" || q.Broker != nil && q.Broker.Missing
	writtenSince := slices.ContainsFunc(h.Instances, func(in queues.Instance) bool {
		return in.Database == q.Inbox && in.Service == q.Service && in.Seen.Sub(q.Since) > overdue
	})

	return vanished && !explained && !writtenSince
}

// writeObstacle returns why a service cannot write, as far as an operator's connection shows it, or "".
func writeObstacle(ctx context.Context, d system.Database) string {
	var readOnly bool
	var expired string
	if d.Link != nil && d.Link.Outbox.Dialect != sqldb.SQLite {
		query := "SELECT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_settings WHERE name = 'default_transaction_read_only' " +
			"AND setting = 'on' AND source IN ('database', 'configuration file')), coalesce((SELECT string_agg(rolname, ', ') " +
			"FROM pg_roles WHERE rolvaliduntil < now() AND has_table_privilege(oid, 'sekali_outbox', 'INSERT')), '')"
		if d.Link.MySQL {
			query = "SELECT @@global.read_only + 0 <> 0, ''"
		}
		_ = d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) { q.One([]any{&readOnly, &expired}, query) }) // or it stays unknown
	}

	switch {
	case readOnly:
		return "the server that this check reaches is read-only. If the service uses it too, connect the service to the " +
			"primary, or make it writable. See: " + advice.InboxCheck.In(d.Name).String()
	case expired != "":
		return fmt.Sprintf("the password of %s has expired: if that is the service's user, renew it with ALTER ROLE",
			strings.ToValidUTF8(expired, "?"))
	}

	return ""
}

// likelyObstacles lists the causes that an operator's connection does not show.
func likelyObstacles(d system.Database) string {
	if d.Link != nil && d.Link.Outbox.Dialect == sqldb.SQLite {
		return "its log says why. A handler that hangs may hold SQLite's write lock, or the process may be frozen"
	}

	return "its pool may have no free connection, as after unclosed rows or transactions. Or its login is refused, it is " +
		"frozen, or the connected client is another program. See its log, and: " + advice.InboxCheck.In(d.Name).String()
}
