//go:build long

package main

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func sellBehindPgBouncer(t *testing.T, driver string, orders, kills int) {
	testkit.Postgres(t)
	testkit.PgBouncer(t)
	testkit.RabbitMQ(t)

	r, err := sell(t.Context(), options{
		messages: orders, kills: kills, pieces: orders, courier: "keys", timeout: 8 * time.Minute,
		driver: driver, pgbouncer: true, body: 9000,
	})
	t.Logf("report %+v", r)
	if err != nil {
		t.Fatal(err)
	}
	if !r.holds(kills) || r.Labels != orders || r.Uncertain != 0 {
		t.Error("not every order took effect once, with its own body")
	}
}

func TestOrdersGoThroughPgBouncer(t *testing.T) { sellBehindPgBouncer(t, "postgres", 40, 0) }

func TestTwentyKillsBehindPgBouncer(t *testing.T) {
	for _, driver := range []string{"postgres", "pgx"} {
		t.Run(driver, func(t *testing.T) { sellBehindPgBouncer(t, driver, 1000, 20) })
	}
}
