package contract

import (
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// sweptBank is a bank whose processes reach their servers through a saboteur. It has one instance, which it replaces
// after a crash or a failed start, as Kubernetes does.
type sweptBank struct {
	*bank

	saboteur         *saboteur
	ofService, ofCLI *network
	channel          *amqp.Channel // without a proxy

	current  *instance
	wasReady bool // the current instance has finished its start
}

// run plays the story once, and checks the books.
func (s story) run(t *testing.T, p path, with *saboteur) {
	b := &sweptBank{bank: newBank(t, p, scenario{}), saboteur: with}
	b.channel = testkit.Channel(t, b.server.address)
	testkit.Declare(t, b.channel, faultproxy.FullQueueArguments, faultproxy.FullQueue)
	with.prefix = b.settings.Prefix
	b.ofService = with.newNetwork(t, b.database, b.server.address)

	b.settings.Database = b.ofService.database
	b.settings.Address = b.ofService.broker
	b.settings.Delay = 100 * time.Millisecond
	b.settings.MaxAttempts = 1000 // a fault that lasts must not use them up

	s.play(b)
	b.balance()
	if with.hasStruck() { // the fault may have kept the copy of a letter from the poison topic
		b.checkOnlyFailuresArePoisoned()
	} else {
		b.checkPoisonTopic()
	}
}

// deploy starts the service, and waits until it is ready and has purged, which ends the work of a start.
func (b *sweptBank) deploy() {
	b.t.Helper()
	b.replaceInstance()
	b.awaitReady()
	b.until("the first purge has ended", func() bool {
		const unpurged = "sekali_consumers WHERE purged_at IS NULL OR purge_reserved_until > now()"
		return b.saboteur.hasStruck() || b.count(unpurged) == 0 // a failed purge is repeated only after minutes
	})
}

// awaitReady also waits for the replacement of an instance that dies meanwhile.
func (b *sweptBank) awaitReady() {
	b.t.Helper()
	b.until("the service is ready", func() bool {
		ready := b.current.listens() && b.current.ready()
		b.wasReady = b.wasReady || ready

		return ready
	})
}

// begin deploys the service, and then arms the saboteur.
func (b *sweptBank) begin() {
	b.t.Helper()
	b.deploy()
	b.saboteur.arm()
}

func (b *sweptBank) replaceInstance() {
	b.saboteur.attach(b.ofService, "service", func() *process.Process {
		b.current = b.spawn()
		return b.current.Process
	})
	b.wasReady = false
	b.supervise = b.keepRunning
}

// keepRunning replaces an instance that has ended. A fault may end a start, but never a service that runs.
func (b *sweptBank) keepRunning() {
	if b.current.Alive() {
		return
	}

	state := b.current.Cmd.ProcessState
	failedStart := !b.wasReady && b.saboteur.hasStruck() && state.ExitCode() == 1
	if !failedStart && !b.saboteur.hasKilled(b.current.Process) {
		b.t.Fatalf("the service has ended by itself, with %s", state)
	}

	b.endLeases(relayLease, laneLeases, turnLeases, redriveLeases)
	b.replaceInstance()
}

// A dead process keeps its leases for up to a minute. These statements let that time pass.
const (
	redriveLeases = "UPDATE sekali_run_leases SET until = now() - interval '1 s'"
	relayLease    = "UPDATE sekali_outbox_relay SET until = now() - interval '1 s' WHERE id <> 0"
	laneLeases    = "UPDATE sekali_queued SET due_at = now() WHERE holder <> ''"
	turnLeases    = "UPDATE sekali_turns SET ends_at = now()"
)

func (b *sweptBank) endLeases(statements ...string) {
	for _, statement := range statements {
		b.db.Exec(statement) // the table may not exist yet; a lease that stays only costs time
	}
}

// operate runs a command of "sekali dlq" as an operator does: again after a failure, until its work is done. A command
// may fail only after a fault, and must not report a success that it has not had.
func (b *sweptBank) operate(isDone func() bool, command string, args ...string) {
	b.t.Helper()
	const failed, needsOperator = 1, 3

	b.until("sekali dlq "+command+" has done its work", func() bool {
		cli := b.runCLI(command, args)
		status := cli.Cmd.ProcessState.ExitCode()
		succeeded := isDone()

		if status == 0 && !succeeded {
			b.t.Fatalf("sekali dlq %s exits with status 0, but has not done its work:\n%s%s", command, &cli.Out, &cli.Log)
		}
		struck := b.saboteur.hasKilled(cli) || b.saboteur.hasStruck() && (status == failed || status == needsOperator)
		if status != 0 && !struck {
			b.t.Fatalf("sekali dlq %s exits with status %d:\n%s%s", command, status, &cli.Out, &cli.Log)
		}

		return succeeded
	})
}

// runCLI returns the process after its end.
func (b *sweptBank) runCLI(command string, args []string) *process.Process {
	b.t.Helper()
	if b.ofCLI == nil {
		b.ofCLI = b.saboteur.newNetwork(b.t, b.database, b.server.address)
	}

	cmd := b.command(slices.Concat([]string{"dlq", command}, args, []string{"--why", "ticket 7", "--yes"})...)
	cmd.Env = append(cmd.Env, "SEKALI_INBOX="+b.ofCLI.database)
	if at := slices.Index(cmd.Args, b.server.address); at >= 0 {
		cmd.Args[at] = b.ofCLI.broker
	}

	cli := b.saboteur.attach(b.ofCLI, command, func() *process.Process { return process.Start(b.t, cmd) })
	b.until("the end of sekali dlq "+command, func() bool { return !cli.Alive() })

	return cli
}

// balance waits until the story's work is done, ends the fault, and checks the books when no copy of a message is left
// that could still change them.
func (b *sweptBank) balance() {
	b.t.Helper()
	b.awaitEffects()
	b.until("the tables have no messages", b.tablesAreEmpty)
	b.until("the fault is over", b.saboteur.disarm)

	// The service must still work.
	b.submit(b.job("a", 10))
	b.awaitEffects()

	// The broker does not count the messages that an instance has, so only a stop shows whether any are left.
	queues := testkit.Queues(b.t, b.server.address)
	queues = slices.DeleteFunc(queues, func(queue string) bool { return strings.HasPrefix(queue, b.settings.Prefix+poisonTopic) })
	hasMessages := func(queue string) bool { return testkit.Depth(b.t, b.channel, queue) > 0 }
	isEmpty := func() bool { return b.tablesAreEmpty() && !slices.ContainsFunc(queues, hasMessages) }
	b.until("a stopped service leaves no message", func() bool {
		b.awaitReady()
		b.until("no message waits", isEmpty)
		b.resolveLateCopies()
		b.current.stop(func() {})
		if isEmpty() && !b.hasLateCopies() {
			return true
		}

		b.replaceInstance()
		return false
	})
	b.supervise = nil

	b.checkBooks(b.want, keyOrder)
	if n := b.count("sekali_outbox_aside"); n > 0 {
		b.t.Errorf("%d events are set aside", n)
	}
	for key, n := range b.rows(openLetters) {
		b.t.Errorf("%s has %d open dead letters", key, n)
	}
}

// awaitEffects waits for the events of all jobs. A lane may wait behind a late copy.
func (b *sweptBank) awaitEffects() {
	b.t.Helper()
	b.until("each job and its event have taken effect", func() bool {
		b.resolveLateCopies()
		return b.open(done.Name, b.want) == 0
	})
}

// A fault can delay the copy of a dead letter until the letter has been redriven. The copy then becomes a letter of its own.
const lateCopies = `sekali_dead_letters l WHERE state = 'waiting' AND
	EXISTS (SELECT FROM sekali_dead_letters WHERE message_key = l.message_key AND id < l.id) AND
	EXISTS (SELECT FROM effects WHERE id = l.message_key)`

func (b *sweptBank) hasLateCopies() bool { return b.saboteur.hasStruck() && b.count(lateCopies) > 0 }

// resolveLateCopies runs the manual's command for copies. It sends nothing.
func (b *sweptBank) resolveLateCopies() {
	b.t.Helper()
	if !b.hasLateCopies() {
		return
	}

	newest := testkit.Count(b.t, b.db, "SELECT max(id) FROM sekali_dead_letters")
	b.operate(func() bool { return b.count(lateCopies+" AND id <= $1", newest) == 0 }, "redrive", "--verdict", "processed")
}

const openLetters = `SELECT message_key, count(*) FROM sekali_dead_letters WHERE state IN ('waiting', 'parked') GROUP BY 1`

func (b *sweptBank) tablesAreEmpty() bool {
	return b.count("sekali_queued") == 0 && b.count("sekali_outbox") == 0
}
