//go:build unix

package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheCLICreatesPrivateFiles(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	testkit.Declare(t, testkit.Channel(t, url), nil, "orders.dead")
	c := caller{t: t, env: []string{"SEKALI_AMQP_URL=" + url, "SEKALI_WHO=ada"}}

	for _, form := range []string{"PATH", "file:PATH?_pragma=busy_timeout(10000)&_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)"} {
		path := filepath.Join(t.TempDir(), "letters.db")
		c.call("dlq", "collect", "orders.dead", "--until-empty", "--db", strings.Replace(form, "PATH", path, 1)).wants(exitDone)
		wantPrivate(t, path)
	}
}
