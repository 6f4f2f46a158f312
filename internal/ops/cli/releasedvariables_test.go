package cli

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestReleasedEnvironmentVariables(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	d := newDesk(t, places[0])
	with := func(env ...string) caller { return caller{t: t, env: env} }
	stock := "SEKALI_INBOX=stock=" + d.dsn

	with(stock).call("inbox", "stats", "--json").wants(0, `"inbox":"stock"`)
	with("SEKALI_INBOX="+d.dsn).call("inbox", "stats", "--json").wants(0, `"inbox":"inbox"`)
	with("SEKALI_INBOX_MAIL="+d.dsn).call("inbox", "stats", "--json").wants(0, `"inbox":"mail"`)
	with("SEKALI_DB="+d.dsn).call("dlq", "count", "--json").wants(0, `"count":0`)
	with(stock, "SEKALI_AMQP_URL="+d.url).call("dlq", "collect", d.queue+".dlq", "--until-empty").wants(0)
	with(stock, "SEKALI_BROKER_URL="+d.url).call("dlq", "collect", d.queue+".dlq", "--until-empty").wants(0)
	with(stock, "SEKALI_CONSOLE_SECRET=short").call("console").wants(2, "$SEKALI_CONSOLE_SECRET")
	with(stock, "SEKALI_WHO=grace").call("pause", d.queue, "--why", "x", "--json").wants(0, `"paused_by":"grace"`)

	systems := "systems:\n  test:\n    inboxes: {named: '" + d.dsn + "'}\n  other:\n    inboxes: {other: other.db}\n"
	config := writeFile(t, filepath.Join(t.TempDir(), "config.yaml"), systems)
	with("SEKALI_CONFIG="+config, "SEKALI_SYSTEM=test").call("inbox", "stats", "--json").wants(0, `"inbox":"named"`)

	custom := with("SEKALI_INBOX="+filepath.Join(t.TempDir(), "new.db"), "SEKALI_TABLE=from_variable")
	custom.call("migrate", "--apply").wants(0)
	custom.call("inbox", "stats").wants(0)
	custom.call("inbox", "stats", "--table", "from_variable").wants(0)
	custom.call("inbox", "stats", "--table", "from_flag").wants(1)

	var asked atomic.Bool
	management := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Store(true)
		http.NotFound(w, r)
	}))
	defer management.Close()

	d.env = append(d.env, "SEKALI_MANAGEMENT_URL=http://operator:s3cret@"+management.Listener.Addr().String())
	r := d.call("inbox", "check")
	if !asked.Load() {
		t.Errorf("inbox check ignores SEKALI_MANAGEMENT_URL:\n%s", r.both)
	}
}
