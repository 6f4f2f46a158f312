//go:build long

package cli

import (
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestHundredsOfCallsAreUncertainAfterARestore(t *testing.T) { atEvery(t, resolveHundreds) }

func resolveHundreds(t *testing.T, p place) {
	const orders, unmade = 500, 3
	d := newEmptyDesk(t, p)
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), d.db))
	store, err := recovery.Open(t.Context(), d.db)
	testkit.Must(t, err)
	testkit.Must(t, store.DB.Write(t.Context(), func(q *sqldb.Tx) error {
		store.BeginRestore(q, time.Now().Add(-time.Minute))
		store.SetPhase(q, store.RestoreIn(q).ID, recovery.Done)
		return nil
	}))
	made := d.courier()

	began, old := time.Now(), wire.FormatFirstTime(time.Now().Add(-time.Hour))
	for i := range orders {
		headers := amqp.Table{"event_id": strconv.Itoa(i), wire.HeaderFirstTime: old}
		testkit.Must(t, d.channel.PublishWithContext(t.Context(), "", "courier.book", true, false, amqp.Publishing{Headers: headers}))
	}
	d.awaitLetters(orders)
	t.Logf("%d dead letters after %s", orders, time.Since(began))

	found := []string{"calls", "resolve", "--made", os.DevNull, "--yes", "--why", "the courier's list"}
	var missing []string
	for _, line := range d.call("calls", "list", "--json", "--limit", "0").wants(exitDone).lines() {
		if line["forgotten"] != true || made(fmt.Sprint(line["key"])) > 0 {
			t.Fatalf("a request was made, or the call does not name the restore: %v", line)
		}
		if len(missing) < unmade {
			missing = append(missing, fmt.Sprint(line["key"]))
			d.call("calls", "show", itoa(line["id"])).wants(exitDone, "search by the message's content")
		} else {
			found = append(found, itoa(line["id"]))
		}
	}

	d.call(found...).wants(exitDone)
	rest := []string{"calls", "resolve", "--consumer", "courier.book", "--not-made", "--yes", "--why", "not in the list"}
	d.call(append(rest, "--asked-after", d.call(rest...).wants(exitUsage).askedAfter())...).
		wants(exitDone, "a restore has made calls uncertain")
	d.until("the others are done, and the missing ones are made", func() bool {
		return testkit.Count(t, d.db, "SELECT count(*) FROM sekali_calls WHERE state = 'done'") == orders-unmade &&
			made(missing[0])+made(missing[1])+made(missing[2]) == unmade
	})
}
