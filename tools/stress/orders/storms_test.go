//go:build long

package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestBatchesOfOrdersTakeEffectOnce(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	n, kills := 2000, 3
	r, err := sell(t.Context(), options{messages: n, kills: kills, poison: 20, processes: 2, driver: "pgx", batch: true, timeout: 100 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if !r.correct() || r.Kills != kills || r.Claims != 2*n || r.DeadLetters != 20 || r.Left != 0 {
		t.Errorf("an invariant is broken: %+v", r)
	}
}

// Orders that failed are dead letters, whatever was killed meanwhile. After the fix, each of them takes effect
// once.
func TestOrdersThatFailedAreRedrivenAfterTheFix(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	for _, o := range []options{{messages: 100, driver: "pq"}, {messages: 200, kills: 2, driver: "pgx"}} {
		t.Run(fmt.Sprint(o.kills, " kills"), func(t *testing.T) {
			o.poison, o.processes, o.timeout = 10, 2, 100*time.Second
			r, err := sell(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			if !r.correct() || r.Kills != o.kills || r.Claims != 2*o.messages {
				t.Errorf("an invariant is broken: %+v", r)
			}
			if r.DeadLetters != 10 || r.Redriven != 10 || r.Left != 0 {
				t.Errorf("dead letters: %+v", r)
			}
		})
	}
}

// Old and new processes run side by side, and no order takes effect twice.
func TestHandWrittenServicesAreSwitchedUnderLoad(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	o := options{messages: 400, kills: 5, processes: 2}
	o.driver, o.adopt, o.timeout = "pq", true, 110*time.Second
	r, err := sell(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if !r.correct() || r.Kills != o.kills || r.Claims != 2*o.messages {
		t.Errorf("an invariant is broken: %+v, %+v", r, r.Adoption)
	}
}
