package sim

import (
	"maps"
	"slices"
)

// point is a kind of operation that can fail.
type point string

const (
	atRead     point = "read"
	atWrite    point = "write"
	atCommit   point = "commit" // of a transaction that has written
	atPublish  point = "publish"
	atEnqueue  point = "enqueue"
	atDelivery point = "delivery"
	atAck      point = "ack"
	atHandler  point = "handler"
	atClient   point = "client" // an HTTP request or a call of App.Once
	atCall     point = "call"
	atSearch   point = "search"
	atCluster  point = "cluster"
	atScenario point = "scenario"
)

// fault is what goes wrong with an operation.
type fault string

const (
	noFault fault = ""

	// The outcome is unknown to the client.
	requestLost  fault = "request lost"
	responseLost fault = "response lost"
	appliedLate  fault = "applied after the client gave up"
	errorAfter   fault = "error after the effect"
	crashBefore  fault = "crash before"
	crashAfter   fault = "crash after"

	// Time limits.
	requestSlow  fault = "request slow"
	responseSlow fault = "response slow"
	timeout      fault = "timeout"

	refused     fault = "refused"
	throttled   fault = "throttled"
	reordered   fault = "reordered"
	duplicated  fault = "duplicated"
	channelLost fault = "channel lost"
	panics      fault = "panic"

	sigterm        fault = "SIGTERM"
	sigkill        fault = "SIGKILL"
	partition      fault = "network partition"
	databaseOutage fault = "database outage"
	brokerOutage   fault = "broker outage"

	poisonMessage    fault = "poison message"
	longDowntime     fault = "downtime beyond retention"
	brokerDataLost   fault = "broker data lost"
	databaseRestored fault = "database restored"
)

type faultRate struct {
	fault  fault
	chance float64
}

// faults lists every kind of fault, with its base probability. Crashes are rarer than the others because a restart is
// expensive. The scenario schedules the faults that have no probability.
var faults = map[point][]faultRate{
	atRead: {{requestLost, 0.002}, {requestSlow, 0.001}, {responseSlow, 0.002}, {timeout, 0.0002}},
	atWrite: {
		{requestLost, 0.008}, {responseLost, 0.008}, {requestSlow, 0.008}, {responseSlow, 0.008}, {timeout, 0.0003},
		{crashAfter, 0.0005},
	},
	atCommit: {
		{requestLost, 0.06}, {responseLost, 0.05}, {appliedLate, 0.01}, {requestSlow, 0.005}, {responseSlow, 0.01},
		{timeout, 0.001}, {crashBefore, 0.002}, {crashAfter, 0.004},
	},
	atPublish: {
		{refused, 0.02}, {throttled, 0.02}, {requestLost, 0.12}, {responseLost, 0.04}, {appliedLate, 0.02},
		{responseSlow, 0.01}, {timeout, 0.002}, {crashBefore, 0.003}, {crashAfter, 0.003},
	},
	atEnqueue:  {{reordered, 0.15}, {duplicated, 0.04}},
	atDelivery: {{channelLost, 0.02}},
	atAck:      {{requestLost, 0.02}, {crashBefore, 0.002}, {crashAfter, 0.002}},
	atHandler:  {{errorAfter, 0.04}, {panics, 0.03}, {responseSlow, 0.02}, {timeout, 0.003}},
	atClient:   {{timeout, 0.08}, {responseLost, 0.08}},
	atCall: {
		{refused, 0.04}, {throttled, 0.04}, {requestLost, 0.06}, {responseLost, 0.12}, {errorAfter, 0.08},
		{appliedLate, 0.06}, {crashAfter, 0.02},
	},
	atSearch:   {{refused, 0.3}},
	atCluster:  {{sigterm, 0.06}, {sigkill, 0.03}, {partition, 0.05}, {databaseOutage, 0.05}, {brokerOutage, 0.05}},
	atScenario: {{poisonMessage, 0}, {longDowntime, 0}, {brokerDataLost, 0}, {databaseRestored, 0}},
}

func faultName(at point, f fault) string { return string(at) + ": " + string(f) }

// unreached returns the kinds of fault that were never counted.
func unreached(counts map[string]int) (names []string) {
	for _, at := range slices.Sorted(maps.Keys(faults)) {
		for _, rate := range faults[at] {
			if name := faultName(at, rate.fault); counts[name] == 0 {
				names = append(names, name)
			}
		}
	}

	return names
}

// site is one place in the code, such as a statement or the publishes to one queue.
type site struct {
	at   point
	name string
}

// phase says which faults are injected.
type phase string

const (
	noFaults  phase = "no faults"
	allFaults phase = "all faults"
	// Under all faults, little work gets as far as a redrive or the release of a held message. This phase lets it, and
	// loses only commits, publishes, calls and their responses.
	unknownOutcomes phase = "unknown outcomes"
)

func (w *world) enter(p phase) {
	w.tracef("scenario", "PHASE: %s", p)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.phase = p
}

func (w *world) in(p phase) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.phase == p
}

// drawFault decides whether an operation fails. The caller holds w.mu.
//
// The probability falls with each visit of a site, so a rare statement gets almost as many faults as a poller. Each seed
// also concentrates on a quarter of the sites, and turns some kinds off: one fault can hide another, as a duplicate
// hides a lost message.
func (w *world) drawFault(s site, r *rng) fault {
	if w.phase == noFaults || w.phase == unknownOutcomes && s.at != atCommit && s.at != atPublish && s.at != atCall {
		return noFault
	}

	const halvedAfter = 8 // visits
	weight := pick(seeded(w.seed, string(s.at), s.name), 0.5, 0.5, 0.5, 3) * halvedAfter / float64(halvedAfter+w.visits[s])
	w.visits[s]++

	for _, rate := range faults[s.at] {
		factor := 0.0
		if w.phase == allFaults {
			factor = pick(seeded(w.seed, string(s.at), string(rate.fault)), 0.0, 1, 2)
		} else if rate.fault == requestLost || rate.fault == responseLost {
			factor = 1.5
		}

		if r.chance(rate.chance * weight * factor) {
			w.result.counts[faultName(s.at, rate.fault)]++
			return rate.fault
		}
	}

	return noFault
}

// scheduled records a fault that the scenario injects.
func (w *world) scheduled(f fault) {
	w.tracef("scenario", "FAULT: %s", f)
	w.count(faultName(atScenario, f))
}
