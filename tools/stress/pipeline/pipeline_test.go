package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// TestMain lets the test binary be its own services.
func TestMain(m *testing.M) {
	if fleet.RunChild(runChild) {
		return
	}
	os.Exit(m.Run())
}

// TestEveryOrderGoesThroughOnce checks the outbox where it matters: processes die between the commit of a
// message and its delivery.
func TestEveryOrderGoesThroughOnce(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	r, err := sell(t.Context(), options{messages: 200, kills: 4, pieces: 200, courier: "keys", timeout: 100 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if !r.holds(4) || r.KillsBeforeDelete == 0 || r.KillsInCalls == 0 || r.Labels != 200 || r.Uncertain != 0 || len(r.Effects) != 3 || r.Effects[2] != "200 mails" {
		t.Errorf("report %+v", r)
	}
}

// TestOneOrderIsOneTrace checks that the spans of an order lead through all services, and that the dashboard has data.
func TestOneOrderIsOneTrace(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	testkit.Program(t, "prometheus")
	file := filepath.Join(t.TempDir(), "dashboard.svg")
	r, err := sell(t.Context(), options{messages: 30, pieces: 30, courier: "keys", timeout: 100 * time.Second, observe: file})
	if err != nil || !r.holds(0) {
		t.Fatalf("report %+v, error %v", r, err)
	}
	want := []string{
		"shop sell order-29", "stock handle orders_stock", "stock publish stock.reserved", "shipping handle stock.reserved_shipping",
		"shipping POST", "shipping publish labels", "shipping handle labels_shipping", "shipping publish orderShipped", "mail handle orderShipped_mail",
	}
	var got []string
	for line := range strings.Lines(r.Trace) {
		words := slices.DeleteFunc(strings.Fields(line), func(word string) bool { return word == "ms" || strings.Trim(word, "0123456789") == "" })
		got = append(got, strings.Join(words, " "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the trace is:\n%s", r.Trace)
	}
	if picture, err := os.ReadFile(file); err != nil || !strings.Contains(string(picture), "Paused consumers") || strings.Contains(string(picture), "no data") {
		t.Errorf("the dashboard is not complete: %v", err)
	}
}

// TestOnePieceForFiveOrders checks that the courier is called only for a decision that was committed.
func TestOnePieceForFiveOrders(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	r, err := sell(t.Context(), options{messages: 5, pieces: 1, courier: "nothing", timeout: 100 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if !r.holds(0) || r.Labels != 1 || r.Effects[2] != "1 mails" {
		t.Errorf("report %+v", r)
	}
}

// TestBrokenCountsAreNoticed checks that the example can fail.
func TestBrokenCountsAreNoticed(t *testing.T) {
	for name, bad := range map[string]report{"lost": {Lost: 1, Kills: 1}, "doubled": {Doubled: 1, Kills: 1}, "a kill is missing": {}, "timeout": {Kills: 1, Problem: "x"}} {
		if bad.holds(1) {
			t.Errorf("%s: not noticed", name)
		}
	}
}
