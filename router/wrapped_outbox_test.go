package router_test

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
)

func TestAWrapperThatHidesTheOutboxStartsWithOneWarning(t *testing.T) {
	const fix = "embed *outbox.Outbox"

	db := testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "test.db")))
	config := sqliteinbox.Config{Config: inbox.Config{Service: "shop"}}
	testkit.Must(t, sqliteinbox.Migrate(t.Context(), db, config))
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)

	for name, tt := range map[string]struct {
		outbox   middleware.Outbox
		warnings int
	}{
		"none":     {nil, 0},
		"plain":    {out, 0},
		"embedded": {struct{ *outbox.Outbox }{out}, 0},
		"hidden":   {struct{ middleware.Outbox }{out}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			box, err := sqliteinbox.Open(t.Context(), db, config)
			testkit.Must(t, err)
			on := inprocess.New()
			defer on.Close()

			var stackLog, routerLog testkit.Log
			_, err = middleware.NewStack(box, on.ToQueues(), middleware.StackConfig{
				Config: middleware.Config{Outbox: tt.outbox}, Logger: stackLog.Logger(),
			})
			testkit.Must(t, err)

			r, err := router.NewOn(on, box, router.Config{Outbox: tt.outbox, Logger: routerLog.Logger()})
			testkit.Must(t, err)
			for _, topic := range []string{"orders", "refunds"} {
				testkit.Must(t, r.Handle(topic, func(*message.Message) error { return nil }))
			}

			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			ended := make(chan error, 1)
			go func() { ended <- r.Run(ctx) }()
			routerLog.Line(t, "the service runs")
			stop()
			testkit.Must(t, <-ended)

			if stackLog.Count(fix) != tt.warnings || routerLog.Count(fix) != tt.warnings {
				t.Errorf("want %d warnings each; stack:\n%s\nrouter:\n%s", tt.warnings, &stackLog, &routerLog)
			}
		})
	}
}
