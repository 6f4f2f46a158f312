package contract

import (
	"flag"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// promise is what every path keeps, unless it declares a gap.
type promise struct {
	name        string // of its subtests
	title, text string // in the manual
	scenarios   []scenario
	// recent says that older releases lack the feature, so the flag -against skips the scenarios.
	recent bool
}

// scenario checks a promise on a bank that has no instance yet.
type scenario struct {
	name string
	play func(*bank)
	// onePartition gives all jobs one order on Kafka.
	onePartition bool
	// silent says that the scenario cuts an instance off, and mostly waits. It needs the tag long, and path.inSilence.
	silent bool
	// long says that the scenario needs the tag long.
	long bool
	// only, if set, chooses the paths that have the scenario.
	only func(path) bool
}

var promises = []promise{
	{
		name: "once", title: "once",
		text: "Each message takes effect once, through duplicates, failures, crashes and deploys. " +
			"A message that only the new release understands " +
			"[waits for it](../operations/changing-consumers.md#add-a-type-or-change-a-body). " +
			"On watermill-amqp, a quorum queue's delivery limit can lose messages, so the start refuses it unless you " +
			"[accept that](../guides/watermill.md#keep-a-pubsub-that-can-lose-messages).",
		scenarios: []scenario{
			{name: "copies", play: copiesAndFailures},
			{name: "kills", play: killsAndDeploys},
			{name: "new-types", play: deployWithNewTypes},
			{name: "ignored-types", play: deployWithIgnoredTypes},
			{name: "crashed-release", play: deployWithCrash},
		},
	},
	{
		name: "loop", title: "the loop's order",
		text: "With a concurrency of 1, one instance and no failure, messages take effect in the order of the queue or " +
			"partition, also across a graceful restart. " +
			"On some paths, a [long pause](../guides/rabbitmq.md#long-pauses) or " +
			"[ten restarts during a pause](../guides/rabbitmq.md#delivery-limits) can change that order.",
		scenarios: []scenario{
			{name: "backlog", play: loopWithBacklog, onePartition: true},
			{name: "restart", play: loopWithRestart, onePartition: true},
		},
	},
	{
		name: "lane", title: "a lane's order",
		text: "The messages of one key run one at a time and in order, through retries and deploys, so a repository may " +
			"read a row and save it. Later messages " +
			"[wait behind a dead letter](../guides/ordering.md#wait-behind-a-dead-letter), too. A redrive runs a key's letters in order.",
		scenarios: []scenario{
			{name: "retries", play: laneWithRetries},
			{name: "redrive", play: laneWithRedrive},
			{name: "busy-redrive", play: busyLaneWithRedrive},
			{name: "shared-redrive", play: busyLaneWithRedriveOnTwo},
			{name: "held", play: heldLane},
			{name: "hold-removed", play: heldLaneThenPassing},
			{name: "numbers", play: numberedLane},
		},
	},
	{
		name: "early", title: "early messages wait", recent: true,
		text: "After `service.NotYet`, a message runs again on time, and is no failure. In a lane, later messages pass it, and " +
			"it runs right after the one that it needs, also through crashes and a restore. " +
			"`sekali recover` may report it as overtaken.",
		scenarios: []scenario{
			{name: "orders", play: ordersInDrawnOrder},
			{name: "polls", play: pendingPayment},
			{name: "restore", play: earlyJobsInReplay, long: true, only: path.hasRestoreDrill},
		},
	},
	{
		name: "given-up", title: "a failure handler runs once", recent: true,
		text: "It takes the place of the dead letter, through duplicates, crashes and a restore.",
		scenarios: []scenario{
			{name: "copies", play: cancellationsWithCopies},
			{name: "kills", play: cancellationsWithKills, long: true},
			{name: "restore", play: cancellationsInReplay, long: true, only: path.hasRestoreDrill},
		},
	},
	{
		name: "overlap", title: "each handler runs once", recent: true,
		text: "If several match a message, with `Options.Match` or in a CQRS event group, they commit together.",
		scenarios: []scenario{
			{name: "copies", play: overlapping(copiesAndFailures), only: path.hasOverlaps},
			{name: "kills", play: overlapping(killsAndDeploys), long: true, only: path.hasOverlaps},
			{name: "kills-without-lane", play: overlappingWithoutLane, long: true, only: path.hasExchange},
		},
	},
	{
		name: "settled", title: "settled stays settled",
		text: "After a graceful stop, no skipped message and no discarded letter runs again.",
		scenarios: []scenario{
			{name: "skip", play: skipStaysSettled, onePartition: true},
			{name: "discard", play: discardStaysSettled, onePartition: true},
		},
	},
	{
		name: "progress", title: "progress",
		text: "While messages keep coming, the backlog ends after a failure, a burst of bad messages, and an outage of the " +
			"database or of something that the handler needs. " +
			"On RabbitMQ with Sekali's subscriber, if one of two instances " +
			"[loses its database or its broker](../guides/rabbitmq.md#long-pauses), the other has all the work within two minutes.",
		scenarios: []scenario{
			{name: "failure", play: progressAfterFailure},
			{name: "bad-messages", play: progressAfterBadMessages},
			{name: "handler-outage", play: progressAfterHandlerOutage},
			{name: "database-outage", play: progressAfterDatabaseOutage},
			{name: "silent-database", play: silence{database: true}.play, silent: true},
			{name: "silent-database-concurrent", play: silence{database: true, concurrent: true}.play, silent: true},
			{name: "silent-broker", play: silence{broker: true}.play, silent: true},
			{name: "silent-both", play: silence{database: true, broker: true}.play, silent: true},
		},
	},
	{
		name: "poison", title: "only failures are poisoned",
		text: "`PoisonQueue` gets a message only if its handler has failed: an outage of the database, a pause, a stop or a " +
			"deploy poisons nothing. A poisoned message is one dead letter in the database, and a copy in the poison topic. " +
			"With a plain `PoisonQueue`, that is also the end of a message whose handler fails for longer than `Retry` tries, " +
			"so it needs a redrive. `PoisonQueueWithFilter` leaves the other errors to stored retries.",
		scenarios: []scenario{
			{name: "pause", play: pausePoisonsNothing, only: path.hasPoisonTopic},
			{name: "stop", play: stopPoisonsNothing, only: path.hasPoisonTopic},
		},
	},
	{
		name: "events", title: "events leave",
		text: "Each committed event is sent, also when the last instance stops gracefully.",
		scenarios: []scenario{
			{name: "task", play: eventOfTask},
			{name: "last-handler", play: eventOfLastHandler},
			{name: "busy-relay", play: eventBehindBusyRelay},
		},
	},
	{
		name: "operators", title: "operators",
		text: "`sekali status` counts the backlog and the retries, and a letter that the CLI redrives takes effect once.",
		scenarios: []scenario{
			{name: "backlog", play: statusSeesBacklog},
			{name: "retry", play: statusSeesBlockedKey},
			{name: "redrive", play: letterIsRedrivenOnce},
		},
	},
}

var tryGaps = flag.Bool("gaps", false, "also run the scenarios that a path is declared to fail")

// TestContract runs every scenario on a service and on the README's router, and with the tag long on all paths.
func TestContract(t *testing.T) {
	all := testkit.Size(ciPaths, paths)
	if *against == "" { // that program is built without the tag long
		all = slices.Concat(all, portPaths)
	}

	playAll(t, all)
}

func TestContractOnFurtherPaths(t *testing.T) {
	if testkit.Size(false, true) {
		t.Skip("with the tag long, TestContract has these paths")
	}

	playAll(t, slices.Concat([]path{defaultPath, watermillLanePath}, barePaths))
}

func playAll(t *testing.T, all []path) {
	testkit.FullOnly(t)
	t.Parallel()

	for _, p := range all {
		for _, promise := range promises {
			for _, s := range promise.scenarios {
				if !s.appliesTo(p) {
					continue
				}
				t.Run(p.name+"/"+promise.name+"/"+s.name, func(t *testing.T) { p.play(t, promise, s) })
			}
		}
	}
}

func (s scenario) appliesTo(p path) bool { return s.only == nil || s.only(p) }

func (p path) play(t *testing.T, promise promise, s scenario) {
	for _, g := range p.gaps {
		declared := g.promise == promise.name && slices.Contains(g.scenarios, s.name)
		if declared && !*tryGaps {
			t.Skip(g.reason)
		}
	}

	switch {
	case promise.recent && *against != "":
		t.Skip("the program of -against is built without this feature")
	case s.silent && p.inSilence == untested:
		t.Skip("silent faults run on a few paths only")
	case (s.silent || s.long) && testkit.Size(true, false):
		t.Skip("it needs the tag long")
	case s.silent:
		t.Parallel()
	default:
		testkit.Heavy(t)
	}

	b := newBank(t, p, s)
	s.play(b)
	b.checkPoisonTopic()
	if p.check != nil {
		p.check(b)
	}
}

// TestAShortSilence stands for the silent scenarios without the tag long. On its path, the whole queue waits for the silent instance.
func TestAShortSilence(t *testing.T) {
	testkit.FullOnly(t)
	testkit.Heavy(t)
	progressInShortSilence(newBank(t, watermillLanePath, scenario{}))
}

// TestOverlappingHandlersThroughKills stands for Options.Match without the tag long, because no other test has its path.
func TestOverlappingHandlersThroughKills(t *testing.T) {
	testkit.FullOnly(t)
	if testkit.Size(false, true) || *against != "" {
		t.Skip("TestContract has this scenario")
	}

	testkit.Heavy(t)
	overlapping(killsAndDeploys)(newBank(t, pathNamed("exchange"), scenario{}))
}

// TestQuickScenarios runs two scenarios on one bank, because its database and queues cost more than they do.
func TestQuickScenarios(t *testing.T) {
	t.Parallel()
	current := fullTier
	if testing.Short() {
		current = shortTier
	}

	for _, p := range paths {
		if p.tier > current {
			continue
		}

		t.Run(p.name, func(t *testing.T) {
			testkit.Heavy(t)
			b := newBank(t, p, scenario{onePartition: true})
			defaults := b.settings
			loopWithBacklog(b) // first, because it wants all of the books in order
			b.settings = defaults
			copiesAndFailures(b)
			b.checkPoisonTopic()
		})
	}
}
