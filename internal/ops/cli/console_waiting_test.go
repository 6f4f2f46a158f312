package cli

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheConsoleTellsTheTimersOfSeveralDatabasesApart(t *testing.T) {
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_WHO=ada"}}
	apps := make(map[string]*millApp)
	for _, name := range []string{"stock", "mail"} {
		a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: name})
		pubSub := newGoChannel()
		a.Publisher("events", pubSub)
		a.handle("remind "+name, "overdue", pubSub, a.write)
		a.start()
		testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error {
			return service.Topic[[]byte]{Name: "overdue"}.PublishAt(ctx, a.App, time.Now().Add(time.Hour), "of-"+name, []byte(name))
		}))
		apps[name] = a
		c.env = append(c.env, "SEKALI_INBOX_"+strings.ToUpper(name)+"="+a.dsn)
	}
	v, link := c.console()
	v.open(strings.TrimPrefix(link, v.base))

	v.sees("timers", http.StatusOK, "timer?id=stock%3a1", "timer?id=mail%3a1")
	v.sees("retries", http.StatusOK, "No message waits.")
	v.sees("timer?id=mail:1", http.StatusOK, "of-mail", "!of-stock", `name="id" value="mail:1"`)
	v.sees("timer-cancel id=1&why=x", http.StatusConflict, "nothing was changed", "several databases")

	v.sees("timer-cancel id=mail:1&why=paid", http.StatusOK, resultNotice, "timer cancel", "timer?id=stock%3a1",
		"!timer?id=mail%3a1")
	v.sees("timer-run id=stock:1&why=asked", http.StatusOK, resultNotice, "timer run", "of-stock")
	apps["stock"].awaitRows("effects", 1)
	apps["mail"].awaitRows("sekali_outbox_later", 0)
	apps["mail"].wantEffects("")
	v.sees("actions", http.StatusOK, "timer cancel", "timer run")

	testkit.Exec(t, apps["mail"].db, "ALTER TABLE sekali_outbox_later RENAME COLUMN name TO away")
	v.sees("timers", http.StatusOK, "in the databases that are available")
}
