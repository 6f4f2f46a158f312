//go:build unix

package main

import (
	"path/filepath"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheCLICreatesPrivateFiles(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	testkit.Declare(t, testkit.Channel(t, url), nil, "orders.dead")
	c := caller{t: t, env: []string{"SEKALI_AMQP_URL=" + url, "SEKALI_WHO=ada"}}

	letters := filepath.Join(t.TempDir(), "letters.db")
	c.call("dlq", "collect", "orders.dead", "--until-empty", "--db", letters).wants(exitDone)
	wantPrivate(t, letters)

	shop := filepath.Join(t.TempDir(), "shop.db")
	c.call("migrate", "--inbox", "file:"+shop+"?_pragma=busy_timeout(10000)").wants(exitDone)
	wantPrivate(t, shop)
}
