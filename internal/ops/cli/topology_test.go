package cli

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestTopologiesFollowARename(t *testing.T) {
	t.Parallel()
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			_, box, err := open(t)
			if err != nil {
				t.Fatal(err)
			}
			ctx := t.Context()
			described := inboxlink.QueueInfo{DeadLetterQueue: "fehlgeschlagen-ä", RetrySteps: []time.Duration{time.Minute}}
			registered := private.Of(box).RegisterQueue(ctx, inbox.Consumer{Name: "a", Queue: "q"}, described)
			_, renamed := box.Rename(ctx, "a", "b", inbox.Note{Who: "ada", Why: "x", Stopped: true})
			all, err := private.Of(box).Topologies(ctx)
			if err := errors.Join(registered, renamed, err); err != nil || fmt.Sprint(all) != "map[b:{[fehlgeschlagen-ä] [1m0s]     }]" {
				t.Fatal(all, err)
			}
		})
	}
}
