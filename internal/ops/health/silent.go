package health

import (
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// An instance that has stopped sending heartbeats was killed, or it still runs and cannot reach its database. The first
// is harmless once another instance has replaced it. The second keeps its prefetched messages or its partitions, while
// the other instances make the consumer look healthy. The database shows both alike, so this file weighs three hints:
// whether the broker counts more consumers than send heartbeats, whether a successor has started, and whether messages wait.

const (
	// replacedWithin is how long after its last heartbeat an instance without a successor is a problem, whatever the
	// broker says, and one with a successor can be a caveat. It is too short for an alert, so an instance that is killed in a scale-down pages no one.
	replacedWithin = 2 * time.Minute
	// lateAfter is when a process has missed one heartbeat, even on a busy database.
	lateAfter = history.Every * 3 / 2
)

// Connection is what the broker's count of consumers says about a silent instance.
type Connection string

// The connections.
const (
	Connected         Connection = "connected"
	Disconnected      Connection = "disconnected"
	ConnectionUnknown Connection = "unknown"
)

// concern is how a silent instance is reported. A greater value is worse.
type concern int

const (
	noConcern concern = iota
	worthANotice
	worthACaveat
	worthAProblem
)

// SilentInstance has missed three heartbeats without a shutdown, while other instances of its consumers run.
type SilentInstance struct {
	Database string `json:"inbox"`
	Service  string `json:"service"`
	// Process is the host and the process ID.
	Process    string     `json:"silent_instance"`
	Seen       time.Time  `json:"seen"`
	Connection Connection `json:"connection"`
	// Queues are the labels of the queues that Connection is about.
	Queues []string `json:"queues"`

	concern  concern
	replaced bool
}

// Advice says what is known about the instance, and what to do.
func (s SilentInstance) Advice() advice.Text {
	return advice.Textf("%s: %s", s.Service, advice.Prose(s.finding()))
}

func (s SilentInstance) finding() string {
	silence := "instance " + s.Process + " has sent no heartbeat since " + utc(s.Seen)
	names := strings.Join(s.Queues[:min(len(s.Queues), shownGroups)], ", ")
	if len(s.Queues) > shownGroups {
		names += ", ..."
	}

	switch {
	case s.Connection == Connected && s.replaced:
		return silence + ", and another has started, but the broker counts more consumers of " + names +
			" than send heartbeats. If it still runs, it may hold messages: stop it"
	case s.replaced:
		return silence + ", and another has started. If it was cut off, its transactions hold up messages until their Deadline"
	case s.Connection == Connected:
		return silence + ", but the broker still counts it as a consumer of " + names +
			", so it may hold messages. Restore its connection to the database, or stop it"
	case s.Connection == Disconnected:
		return silence + ", and none has replaced it. The broker no longer counts it as a consumer of " + names +
			". It was killed or is cut off: see its log"
	}

	return silence + ", and none has replaced it. If it still runs, it may hold messages of " + names +
		": restore its connection to the database, or stop it"
}

// silence is the evidence about one silent process of one consumer.
type silence struct {
	process    inbox.Process
	replaced   bool
	connection Connection
}

// concern weighs the evidence. backlog says that messages of the consumer have been waiting, and retries that some
// wait for their next run.
func (s silence) concern(backlog, retries bool) concern {
	switch {
	case s.connection == Connected && !s.replaced:
		return worthAProblem
	case s.process.Silent > history.CrashWindow:
		return noConcern
	case s.replaced && s.connection != Connected && s.process.Silent <= replacedWithin && (retries || backlog):
		return worthACaveat // if it was cut off, the database still keeps its locks, and those messages may wait for them
	case s.replaced && s.connection != Connected:
		return noConcern
	case backlog:
		return worthAProblem
	case s.replaced: // the additional consumer may be another program
		return worthACaveat
	case s.process.Silent <= replacedWithin:
		return worthAProblem
	case s.connection == ConnectionUnknown:
		return worthACaveat
	}

	return worthANotice
}

// addSilent reports the silent instances of an inbox. A consumer without any running instance is a problem already.
func (h *Health) addSilent(database string, processes []inbox.Process) {
	byConsumer := groupProcesses(processes)
	running := make(map[string]bool)
	for _, in := range h.Instances {
		if in.Database == database {
			running[in.Process] = true
		}
	}

	var found []SilentInstance
	for i := range h.Queues {
		q := &h.Queues[i]
		if q.Inbox != database || len(q.Instances) == 0 || q.State == dlq.PausedByOperator || q.Retired() {
			continue
		}

		// A container that restarts keeps its name, and may come back without this consumer.
		own := slices.DeleteFunc(byConsumer[q.Consumer], func(p inbox.Process) bool { return isSilent(p) && running[p.Name] })
		for _, s := range silencesOf(*q, own) {
			backlog := hasLastingBacklog(*q, s.process.Seen.Add(s.process.Silent))
			if standsStill := backlog && q.Rate == (queues.Rate{}); standsStill && s.connection != Connected {
				// No instance has taken over, and a quorum queue counts only its single active consumer, which may be this one.
				s.replaced = false
				s.connection = ConnectionUnknown
			}
			level := s.concern(backlog, q.Retries.Count > 0)
			if level == noConcern {
				continue
			}
			if s.connection != Disconnected {
				q.SilentHolders = append(q.SilentHolders, s.process.Name)
			}
			found = mergeSilent(found, SilentInstance{
				Database: database, Service: q.Service, Process: s.process.Name, Seen: s.process.Seen,
				Connection: s.connection, Queues: []string{q.Label()}, concern: level, replaced: s.replaced,
			})
		}
	}

	for _, s := range found {
		switch s.concern {
		case worthAProblem:
			h.Silent = append(h.Silent, s)
		case worthACaveat:
			h.caveatf(database, "whether an instance of %s holds messages: %s", s.Service, advice.Prose(s.finding()))
		default:
			h.Notices = append(h.Notices, Notice{Database: database, Service: s.Service, Text: s.finding()})
		}
	}
}

// groupProcesses returns the processes of each consumer, with the names that operators see.
func groupProcesses(processes []inbox.Process) map[string][]inbox.Process {
	byConsumer := make(map[string][]inbox.Process)
	for _, p := range processes {
		p.Name = registryrow.ParseProcess(p.Name).Name
		byConsumer[p.Consumer] = append(byConsumer[p.Consumer], p)
	}

	return byConsumer
}

// lateProcesses returns the names of the processes that have missed a heartbeat. Those that have a successor are also
// gone: a process that was killed and replaced is not listed until it has missed three.
func lateProcesses(processes []inbox.Process, r history.Report) (late, gone map[string]bool) {
	late = make(map[string]bool)
	note := func(name string, silent time.Duration) {
		wasLate, known := late[name]
		late[name] = silent > lateAfter && (wasLate || !known)
	}
	for _, in := range r.Instances {
		note(in.Process, r.Now.Sub(in.Seen))
	}
	for _, p := range processes {
		note(registryrow.ParseProcess(p.Name).Name, p.Silent)
	}

	gone = make(map[string]bool)
	for _, own := range groupProcesses(processes) {
		for name := range replacedAmong(own, lateAfter) {
			gone[name] = late[name]
		}
	}

	return late, gone
}

// mergeSilent keeps one entry for each process, with the queues that have the worst finding.
func mergeSilent(all []SilentInstance, s SilentInstance) []SilentInstance {
	i := slices.IndexFunc(all, func(o SilentInstance) bool { return o.Process == s.Process && o.Service == s.Service })
	if i < 0 {
		return append(all, s)
	}

	known := &all[i]
	if s.concern == known.concern && s.Connection == known.Connection {
		known.Queues = append(known.Queues, s.Queues...)
	} else if s.concern > known.concern || s.concern == known.concern && s.Connection == Connected {
		*known = s
	}

	return all
}

func isSilent(p inbox.Process) bool { return !p.Ended && !history.Running(p) }

func hasLastingBacklog(q queues.Queue, now time.Time) bool {
	return q.Delay.Waiting > 0 && !q.Backlog.Since.IsZero() && now.Sub(q.Backlog.Since) > measuredAfter
}

// silencesOf takes the processes of a queue's consumer, and returns the evidence about the silent ones.
func silencesOf(q queues.Queue, processes []inbox.Process) (all []silence) {
	replaced := replacedAmong(processes, history.SilentAfter)
	for _, p := range processes {
		if isSilent(p) {
			all = append(all, silence{process: p, replaced: replaced[p.Name], connection: ConnectionUnknown})
		}
	}
	if len(all) == 0 {
		return nil
	}
	if q.Reading.KeyLanes {
		for i, s := range all {
			all[i].connection = connectionInTurns(q, s)
		}
		return all
	}

	// The broker does not name its consumers, so additional ones are attributed to the likeliest processes.
	slices.SortFunc(all, likeliestToRun)
	now := all[0].process.Seen.Add(all[0].process.Silent) // by the database's clock
	extra, countedAt := extraConsumers(q, processes, now)
	if extra > len(all) { // other programs read the queue, so the count proves nothing
		return all
	}
	for i, s := range all {
		if countedAt.Sub(s.process.Seen) < overdue { // it may have ended after the count
			continue
		}
		all[i].connection = Disconnected
		if i < extra {
			all[i].connection = Connected
		}
	}

	return all
}

// likeliestToRun puts the processes without a successor first, and among equals the latest to fall silent.
func likeliestToRun(a, b silence) int {
	switch {
	case a.replaced == b.replaced:
		return b.process.Seen.Compare(a.process.Seen)
	case a.replaced:
		return 1
	}

	return -1
}

// extraConsumers returns how many consumers of a queue no heartbeat accounts for, and when the broker has counted them:
// now, or for a running instance. The time is zero if there is no count.
func extraConsumers(q queues.Queue, processes []inbox.Process, now time.Time) (extra int, countedAt time.Time) {
	switch {
	case q.Broker != nil:
		extra, countedAt = q.Broker.Consumers, now
	case q.Backlog.Consumers > 0:
		extra, countedAt = q.Backlog.Consumers, q.Backlog.CountedAt
	default:
		return 0, time.Time{}
	}

	for _, p := range processes {
		endedSinceCount := p.Ended && countedAt.Sub(p.Since) < history.Every
		if history.Running(p) || endedSinceCount {
			extra--
		}
	}

	return extra, countedAt
}
