//go:build long

package artemis_test

import (
	"context"
	"database/sql"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

// shop is a running service that reads one queue.
type shop struct {
	t       *testing.T
	app     *service.App
	db      *sql.DB
	log     testkit.Log
	handled atomic.Int64
}

func startShop(t *testing.T, url, queue string, options service.Options) *shop {
	t.Helper()
	s := &shop{t: t, db: testkit.Pool(t, "pgx", testkit.NewPostgresDatabase(t))}
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: s.log.Logger()}

	var err error
	s.app, err = service.Open(t.Context(), pginbox.Database(s.db, pginbox.Config{}), url, config)
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Stop(context.Background()); s.app.Close() })

	service.Handle(s.app, service.Topic[int]{Name: queue}, func(context.Context, int) error {
		s.handled.Add(1)
		return nil
	}, options)
	testkit.Must(t, s.app.Start(t.Context()))

	return s
}

// system returns what an operator reaches with the broker's URL, or with the database alone.
func (s *shop) system(url string) *system.System {
	all := system.New(s.app.Letters(), patience)
	if url != "" {
		all.SetTransport(connect(s.t, url, artemis.Config{}))
	}
	all.AddDatabase(system.Stores{Name: "shop", Inbox: s.app.Inbox(), Outbox: s.app.Outbox(), Pool: s.db})

	return all
}

// waitForStatus waits for a problem with these words. Without words, it waits until there is no problem.
func (s *shop) waitForStatus(url, words string) {
	s.t.Helper()
	all := s.system(url)

	var problems strings.Builder
	if !testkit.Poll(patience, func() bool {
		problems.Reset()
		for _, p := range health.Read(s.t.Context(), all, nil).Problems() {
			problems.WriteString(p.Text.String() + "\n")
		}
		return problems.String() == words || words != "" && strings.Contains(problems.String(), words)
	}) {
		s.t.Fatalf("status has the problems %q, want %q", problems.String(), words)
	}
}
