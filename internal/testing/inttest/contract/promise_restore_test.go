package contract

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// restoredBank is a bank whose database goes back to a backup. The jobs come from a second service, the till, which also
// records their events. Its database stays intact, so it shows each event that the bank repeats under a new ID.
type restoredBank struct {
	*bank

	till *bank
}

// withTill starts both services.
func (b *bank) withTill() restoredBank {
	cliPath(b.t)
	b.settings.Split = true

	till := &bank{rig: newRig(b.t, b.server, "till", b.settings.Delay)}
	till.settings = b.settings
	till.settings.Service = "till"
	till.settings.Database = till.database
	till.start()
	b.start()

	return restoredBank{bank: b, till: till}
}

// sell lets the till send jobs through its outbox.
func (b restoredBank) sell(all ...job) {
	b.t.Helper()
	var msgs []*message.Message
	for _, o := range b.envelopes(all) {
		if o.laneHeader == wire.RecordKey {
			o.laneHeader = wire.HeaderSendKey
		}
		msgs = append(msgs, o.message(b.t))
	}
	body, err := json.Marshal(msgs)
	testkit.Must(b.t, err)

	in := b.till.running()[0]
	in.body(http.Post(in.url+"/forward", "application/json", bytes.NewReader(body)))
}

// awaitEvents waits until the wanted jobs have taken effect in both services.
func (b restoredBank) awaitEvents() {
	b.t.Helper()
	b.awaitAll(jobs.Name, b.want...)
	b.until("the bank has sent its events", func() bool { return b.count("sekali_outbox") == 0 })
	b.till.awaitAll(done.Name, b.want...)
}

// onEachTable stops the bank, and runs statements with the name of each table for %1$I, and its columns for %2$s.
func (b restoredBank) onEachTable(statements string) {
	b.t.Helper()
	b.stopAll()
	testkit.Exec(b.t, b.db, `DO $$ DECLARE t text; c text; BEGIN
		FOR t, c IN SELECT table_name, string_agg(quote_ident(column_name), ',') FROM information_schema.columns
		WHERE table_schema = 'public' AND is_generated = 'NEVER' GROUP BY 1 LOOP
			EXECUTE format('`+statements+`', t, c);
		END LOOP; END $$`)
}

func (b restoredBank) backUp() {
	b.t.Helper()
	b.onEachTable("CREATE SCHEMA IF NOT EXISTS backup; CREATE TABLE backup.%1$I AS TABLE %1$I")
	b.start()
}

// restoreAndRecover follows docs/operations/recovery.md, and returns the command after its end.
func (b restoredBank) restoreAndRecover() *process.Process {
	b.t.Helper()
	b.onEachTable("DELETE FROM %1$I; INSERT INTO %1$I (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM backup.%1$I")

	cli := b.startRecover()
	cli.Until(b.t, "the command asks for the start", func() bool { return cli.Out.Count("Start the service")+cli.Log.Count("Start the service") > 0 })
	b.launch() // a service on hold need not be ready
	b.until("the recovery has ended", func() bool { return !cli.Alive() })

	return cli
}

func (b restoredBank) startRecover(flags ...string) *process.Process {
	cmd := b.command(append([]string{"recover", "bank", "--why", "restored the backup", "--yes"}, flags...)...)
	cmd.Env = []string{"SEKALI_INBOX_BANK=" + b.database, "SEKALI_INBOX_TILL=" + b.till.database, "SEKALI_WHO=ada"}
	cli := process.Start(b.t, cmd)
	b.t.Cleanup(func() {
		if b.t.Failed() {
			b.t.Logf("sekali recover:\n%s", &cli.Out)
		}
	})

	return cli
}

// finish sends a last job of each account, which follows all repeated events, and checks the books of both services.
func (b restoredBank) finish(promised sequence) {
	b.t.Helper()
	b.awaitEvents()
	b.until("no message is stored", func() bool { return b.count("sekali_queued") == 0 })

	last := b.lastJobs()
	b.want = append(b.want, last...)
	b.sell(last...)
	b.awaitEvents()
	b.stopAll()
	b.till.stopAll()

	b.checkAccounts(b.want, promised)
	b.till.checkExactly(done.Name, b.want)
	b.checkNoLetters()
	b.till.checkNoLetters()
}

// earlyJobsInReplay has three orders whose events arrive backwards. The first is pending in the backup, the second is lost as a
// whole, and the third is pending until after the recovery.
func earlyJobsInReplay(plain *bank) {
	isOutsideLanes := func(g gap) bool { return g.reason == replayWithoutLanes.reason }
	if slices.ContainsFunc(pathNamed(plain.settings.Path).gaps, isOutsideLanes) && !*tryGaps {
		plain.server.lanes = false
	}
	plain.settings.MaxAttempts = patientAttempts
	promised := plain.relyOnLanes()
	b := plain.withTill()

	var arrivals []job
	sell := func(all ...job) {
		arrivals = append(arrivals, all...)
		b.want = inTurn(arrivals)
		b.sell(all...)
		b.awaitEvents()
		b.until("the early jobs are stored", func() bool { return b.count("sekali_queued") == len(arrivals)-len(b.want) })
	}
	backwards := func(order string) (early []job, placed job) {
		events := b.eventsOfOrder(order)
		slices.Reverse(events)
		return events[:len(events)-1], events[len(events)-1]
	}

	inBackup, firstPlaced := backwards("a")
	sell(inBackup...)
	b.backUp()

	lost, secondPlaced := backwards("b")
	stillEarly, thirdPlaced := backwards("c")
	sell(slices.Concat(lost, stillEarly, []job{secondPlaced, firstPlaced})...)
	if first := b.restoreAndRecover(); first.Cmd.ProcessState.ExitCode() != 0 {
		// It names the early jobs that the replay went on without. Once they have run, no other problem may be left.
		b.awaitEvents()
		b.startRecover("--skip", "overtaken").AwaitSuccess(b.t)
	}

	sell(thirdPlaced)
	b.finish(promised)
}

// cancellationsInReplay loses the cancellations of three jobs, whose events the till has. The replay cancels them again.
func cancellationsInReplay(plain *bank) {
	plain.settings.GivesUpAt = maxAttempts
	promised := plain.relyOnLanes()
	b := plain.withTill()

	sell := func() {
		good := b.traffic(3, "abc")
		hopeless := b.hopeless()
		b.want = append(b.want, good...)
		for _, j := range hopeless {
			b.want = append(b.want, cancellation(j))
		}
		b.sell(slices.Concat(good, hopeless)...)
		b.awaitEvents()
	}

	sell()
	b.backUp()
	sell()
	b.restoreAndRecover().AwaitSuccess(b.t)
	b.finish(promised)
}
