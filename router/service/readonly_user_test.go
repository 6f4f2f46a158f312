package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestRetriesAndLettersNeedNoPermissionToPublish(t *testing.T) {
	t.Parallel()
	owner := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, owner)
	testkit.Declare(t, ch, nil, "orders", "orders.dlq")
	reader := testkit.NewUser(t, owner, "^$", "^$", ".*")
	stock := listen(t, reader, service.Config{Name: "stock", NoDeclare: true}, "orders")
	start(t, stock.App)

	for _, body := range []string{"later", "dead", "1", "2"} {
		publishTo(t, ch, "", "orders", body)
	}
	stock.gets("1", "2")

	until(t, "the letter is stored", func() bool { return count(t, stock.db, "sekali_dead_letters") == 1 })
	until(t, "the retry is stored", func() bool { return count(t, stock.db, "sekali_queued WHERE topic = 'orders'") == 1 })
	testkit.Must(t, stock.Ready())
}

func TestADeclarationWithoutPermissionNamesNoDeclare(t *testing.T) {
	t.Parallel()
	for step, c := range map[string]struct{ configure, write string }{
		"declare exchange": {"^$", "^$"},
		"declare queue":    {"^orders$", "^$"},
		"bind queue":       {".*", `^amq\.default$`},
	} {
		t.Run(step, func(t *testing.T) {
			user := testkit.NewUser(t, testkit.NewVirtualHost(t), c.configure, c.write, ".*")
			mentions(t, listen(t, user, service.Config{Name: "stock", PubSub: true}, "orders").refusal(), step, "403", "NoDeclare")
		})
	}
}
