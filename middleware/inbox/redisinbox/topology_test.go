package redisinbox_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

func TestTopologiesKeepFormerDeadLetterQueues(t *testing.T) {
	_, _, box := rig(t, redisinbox.Config{})
	for _, queue := range []string{"old", "new"} {
		ctx := ctxkey.WithTopology(t.Context(), ctxkey.Topology{DeadLetterQueue: queue})
		if err := box.Register(ctx, inbox.Consumer{Name: "a"}); err != nil {
			t.Fatal(err)
		}
	}

	if all, err := box.Topologies(t.Context()); err != nil || fmt.Sprint(all) != "map[a:{[new old] []}]" {
		t.Fatal(all, err)
	}
}
