package service_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

const claimForEachConsumer = "INSERT INTO processed_messages (consumer_name, message_key) SELECT name, 'k' FROM sekali_consumers"

func keyedBy(t *testing.T, db inbox.Database, rule string) *service.App {
	db.OwnsPool = false
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
	service.Handle(app, service.Topic[Order]{Name: "orders"}, ignore, service.Options{Key: rule})

	return app
}

func TestAKeyRuleThatFoundNoKeyIsReplacedAtTheStart(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, store := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := store(t)
			for _, day := range []struct{ rule, table string }{
				{"header:missing", "sekali_dead_letters"}, {"json:/id", "processed_messages"},
			} {
				app := keyedBy(t, db, day.rule)
				stop := start(t, app)
				send(t, app, "orders", `{"id":"1"}`)
				until(t, day.table+" has a row", func() bool { return count(t, db.Pool, day.table) > 0 })
				stop()
			}

			wantRefusedStart(t, keyedBy(t, db, "header:missing"), "accept-key-rule")
		})
	}
}

func TestAKeyRuleThatMayHaveKeysNeedsAnOperator(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	action := func(name string) string {
		return "INSERT INTO sekali_actions (at, who, why, action, consumer, message_key, detail) " +
			"VALUES (1, 'ana', 'x', '" + name + "', 'orders', '', '')"
	}
	calling := registryrow.KeyRule{Rule: "header:old", MakesCalls: true}.String()

	for name, statement := range map[string]string{
		"purged":        "UPDATE sekali_consumers SET horizon = horizon + 1",
		"older release": "UPDATE sekali_consumers SET first_horizon = NULL",
		"running":       "UPDATE sekali_processes SET process = 'other/1', stopped = '', seen = seen + 3600000",
		"forgotten":     action("forget"),
		"lost":          action("lost-commits"),
		"chosen":        action("key-rule"),
		"held": "INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at) " +
			"VALUES ('orders', 'g', 2, x'00', 'k', x'00', 1)",
		"call": "UPDATE sekali_consumers SET key_rule = '" + calling + "'; INSERT INTO sekali_calls " +
			"(consumer, message_key, fingerprint, call_key, requests, searchable, until_at, ahead, state) " +
			"VALUES ('orders', 'k', x'00', 'c', 1, 0, 1, 0, 'done')",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := sqlite(t)
			start(t, keyedBy(t, db, "header:old"))()
			testkit.Exec(t, db.Pool, statement)

			want := "run: sekali inbox accept-key-rule 'orders' 'json:/id'"
			if name == "call" {
				want = "from HandleCall to Handle, so an old and a new process could both run the same message; " +
					"stop all old processes, then " + want
			}
			wantRefusedStart(t, keyedBy(t, db, "json:/id"), want)
		})
	}
}

func TestAnUnseenInstanceStopsWhenItsKeyRuleIsReplaced(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := sqlite(t)
	old := keyedBy(t, db, "header:old")
	testkit.Exec(t, db.Pool, "CREATE TRIGGER silent BEFORE INSERT ON sekali_processes BEGIN SELECT RAISE(IGNORE); END")
	start(t, old)
	start(t, keyedBy(t, db, "json:/id"))

	until(t, "the old instance refuses messages", func() bool {
		_, err := old.Inbox().Do(t.Context(), inbox.Claim{Consumer: "orders", Key: "k"}, func(context.Context) error { return nil })
		return errors.Is(err, inbox.ErrNotRegistered)
	})
}
