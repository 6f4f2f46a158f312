package service_test

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/router/service"
)

// The shape of source is from Debezium's PostgresSourceInfoStructMaker, which gives an incremental snapshot no lsn.
// All other events here share one lsn, as do the rows of a snapshot, and the two events of a changed primary key.
func TestTheRecipeForDebeziumAppliesEachChangeOnce(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	handleRowChanges(e.App, func(ctx context.Context, c RowChange) error {
		return e.write(ctx, c.Op, cmp.Or(c.After, c.Before).ID)
	})
	service.Handle(e.App, service.Topic[Order]{Name: "outbox.event.order", Codec: service.JSONAt[Order]("")},
		e.writes("routed"), service.Options{Key: "header:id"})
	start(t, e.App)

	const topic, desk = "shop.public.orders", `{"id":"o-2","item":"desk"}`
	read, updated := fmt.Sprintf(changeEvent, "null", lampJSON, "r"), fmt.Sprintf(changeEvent, "null", lampJSON, "u")
	for _, body := range []string{
		read, fmt.Sprintf(changeEvent, "null", desk, "r"), updated, strings.Replace(updated, "24023128", "24023200", 1),
		fmt.Sprintf(changeEvent, `{"id":"o-1","item":null}`, "null", "d"), fmt.Sprintf(changeEvent, "null", desk, "c"),
	} {
		e.raw(topic, body)
		e.raw(topic, strings.Replace(body, `"ts_ms":2`, `"ts_ms":3`, 1))
	}
	e.raw(topic, strings.Replace(read, "24023128", "null", 1))
	e.raw(topic, fmt.Sprintf(changeEvent, "null", "null", "t"))
	for _, id := range []string{"4d47e190", "4d47e190", "49f89ea0"} {
		e.raw("outbox.event.order", strconv.Quote(lampJSON), "id", id)
	}

	causes := e.ends(2, "r o-1", "r o-2", "u o-1", "u o-1", "d o-1", "c o-2", "routed o-1", "routed o-1")
	if !strings.Contains(causes, "/source/lsn") {
		t.Errorf("the dead letters do not name the missing key:\n%s", causes)
	}
}
