package redisinbox_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

func TestTopologiesKeepFormerDeadLetterQueues(t *testing.T) {
	_, _, box := rig(t, redisinbox.Config{})
	for _, queue := range []string{"old", "new"} {
		described := inbox.QueueInfo{DeadLetterQueue: queue, Broker: "nats"}
		if err := box.RegisterQueue(t.Context(), inbox.Consumer{Name: "a"}, described); err != nil {
			t.Fatal(err)
		}
	}

	if all, err := box.Topologies(t.Context()); err != nil || fmt.Sprint(all) != "map[a:{[new old] [] nats  }]" {
		t.Fatal(all, err)
	}
}

func TestTopologiesKeepTraits(t *testing.T) {
	_, _, box := rig(t, redisinbox.Config{})
	described := inbox.QueueInfo{DeadLetterQueue: "dead", Broker: "kafka", Traits: `{"log":false}`}
	testkit.Must(t, box.RegisterQueue(t.Context(), inbox.Consumer{Name: "a"}, described))

	if all, err := box.Topologies(t.Context()); err != nil || all["a"].Traits != described.Traits {
		t.Fatal(all, err)
	}
}
