package redisinbox_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

func TestTopologiesKeepFormerDeadLetterQueues(t *testing.T) {
	_, _, box := rig(t, redisinbox.Config{})
	for _, queue := range []string{"old", "new"} {
		described := inboxlink.QueueInfo{DeadLetterQueue: queue, Broker: "nats"}
		if err := private.Of(box).RegisterQueue(t.Context(), inbox.Consumer{Name: "a"}, described); err != nil {
			t.Fatal(err)
		}
	}

	want := map[string]driver.Topology{"a": {DeadLetterQueues: []string{"new", "old"}, Broker: "nats"}}
	if all, err := private.Of(box).Topologies(t.Context()); err != nil || fmt.Sprint(all) != fmt.Sprint(want) {
		t.Fatal(all, err)
	}
}

func TestTopologiesKeepTraits(t *testing.T) {
	_, _, box := rig(t, redisinbox.Config{})
	described := inboxlink.QueueInfo{DeadLetterQueue: "dead", Broker: "kafka", Traits: `{"log":false}`}
	testkit.Must(t, private.Of(box).RegisterQueue(t.Context(), inbox.Consumer{Name: "a"}, described))

	if all, err := private.Of(box).Topologies(t.Context()); err != nil || all["a"].Traits != described.Traits {
		t.Fatal(all, err)
	}
}
