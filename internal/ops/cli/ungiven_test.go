package cli

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
)

func TestAServicesDatabaseThatIsGivenOnlyAsDBIsNamed(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		onlyDB := caller{t: t, env: []string{"SEKALI_DB=" + s.dsn, "SEKALI_WHO=ada"}}
		onlyDB.call("dlq", "list").wants(exitDone).lacks("--inbox")

		s.register("stock")
		s.collects("stock", "order-17")
		onlyDB.call("dlq", "list").wants(exitDone, "consumers include stock", "--inbox name=DSN")
		onlyDB.call("erase", "order-17", "--why", "x").wants(exitLeft, "1 dead letter", "the inbox of this database was not searched")
		s.call("dlq", "list").wants(exitDone).lacks("--inbox")
	})
}

func TestErasingReachesTheOutboxOfAServiceWithoutConsumers(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.create("outbox")
		s.setTimer("remind", message.NewMessage("order-17", []byte("ada@example.com")))

		onlyDB := caller{t: t, env: []string{"SEKALI_DB=" + s.dsn, "SEKALI_WHO=ada"}}
		onlyDB.call("erase", "order-17", "--why", "x").wants(exitDone, "Erased order-17: 1 timer (order-17).")
		s.wantRows("sekali_outbox_later", 0)
	})
}
