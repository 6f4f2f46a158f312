package formats

import (
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format4"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The recording is the shop's last backup. The shop is then upgraded, works on, and loses its database.
func TestABackupOfFormat7IsRestoredAndRecovered(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, kept7, func(t *testing.T, r recording, original shop.Database) {
		base := shop.Open(t, original)
		base.Connect(shop.VirtualHost)
		till := startTill(t, base)
		books := workAfterBackup(t, r.openFormat4On(t, base), till)

		till.Sell("while it was down")
		till.AwaitRows(0, "SELECT id FROM sekali_outbox")
		till.SendVersions(1) // the backup holds version 2 for it

		backup := r.loadDump(t)
		startRecovery := func() *process.Process {
			cmd := command(t, backup, "recover", "shop", "--why", "restored the backup", "--yes")
			cmd.Env = append(cmd.Env, "SEKALI_INBOX_TILL="+till.DSN, "SEKALI_BROKER_URL="+base.URL)
			return process.Start(t, cmd)
		}
		recovery := startRecovery()
		defer func() { t.Log(recovery.Out.String()) }()

		recovery.Until(t, "the service may start", func() bool { return strings.Contains(recovery.Out.String(), "Start the service") })
		restored := format4.Open(t, base.On(backup))
		restored.Repaired = true
		stop := restored.Run()

		// Only the operator knows what has become of the backup's dead letter.
		shop.Await(t, "the end of the recovery", func() bool { return !recovery.Alive() })
		testkit.Says(t, recovery.Out.String(), "shop has schema version 7", "shop has 1 dead letter", "the 1 problem above")
		letter := backup.Column(t, "SELECT id FROM sekali_dead_letters")[0]
		mustRun(t, backup, "dlq", "discard", letter, "--why", "there is no such item", "--yes")
		startRecovery().AwaitSuccess(t)

		books = append(books, "lost 0", "while it was down 0", "from zero 1", "from zero 2")
		awaitEffects(t, restored, books)
		restored.AwaitRows(0, "SELECT id FROM sekali_outbox")
		stop()

		want(t, "effects", sorted(restored.Applied()), sorted(books))
		sales := []string{"processed", "retried", "unsent", "due", "lost", "after the backup", "while it was down"}
		checkEventIDs(t, restored, slices.Concat(sales, format4.Calls))
	})
}

// startTill runs another service with KeepSent, which only sells.
func startTill(t *testing.T, broker *shop.Shop) *format4.Service {
	d := shop.NewDatabase(t, broker.Driver)
	mustRun(t, d, "migrate", "--apply")

	till := format4.Open(t, broker.On(d))
	format3.Run(t, till.App)
	return till
}

// workAfterBackup lets the shop finish what was waiting in the backup, and a new sale. It returns all effects.
func workAfterBackup(t *testing.T, s, till *format4.Service) []string {
	stop := s.Run()
	till.Sell("after the backup")

	awaitEffects(t, s, []string{"retried 0", "unsent 0", "due 0", "moved 3", "after the backup 0"})
	checkNewCalls(t, s)
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
	stop()

	return s.Applied()
}
