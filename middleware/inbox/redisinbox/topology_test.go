package redisinbox_test

import (
	"fmt"
	"testing"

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
