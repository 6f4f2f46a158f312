package artemis_test

import (
	"context"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/artemis"
)

// Publishes, counts and declarations share a connection. Each is cancelled at moments from before its start to after its end.
func TestACancelledCallDisturbsNoOther(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(ctx context.Context, b *artemis.Transport, queue string, round int){
		"count": func(ctx context.Context, b *artemis.Transport, queue string, _ int) { _, _ = b.Count(ctx, queue) },
		"declare": func(ctx context.Context, b *artemis.Transport, queue string, _ int) {
			_ = b.Declare(ctx, queue, queue)
		},
		"publish": func(ctx context.Context, b *artemis.Transport, queue string, _ int) {
			b.ToTopics().PublishEach(ctx, queue, event("1"), event("2"), event("3"))
		},
		"first publish": func(ctx context.Context, b *artemis.Transport, queue string, round int) {
			b.ToTopics().PublishEach(ctx, "fleeting."+queue+strconv.Itoa(round%20), event("1"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log testkit.Log
			b, queue := connect(t, testkit.ArtemisURL(t), artemis.Config{Logger: log.Logger()}), testkit.Name(t)
			testkit.Must(t, b.Declare(t.Context(), queue, queue))

			moments := rand.New(rand.NewPCG(1, 2))
			for round := range 100 {
				ctx, cancel := context.WithCancel(t.Context())
				time.AfterFunc(time.Microsecond<<moments.IntN(13)/2, cancel)
				call(ctx, b, queue, round)
				<-ctx.Done()
				call(ctx, b, queue, round)

				testkit.Must(t, publish(t, b, queue, event("4")))
				_, err := b.Count(t.Context(), queue)
				testkit.Must(t, err)
			}
			if log.Count("is made again") > 0 {
				t.Errorf("the connection broke:\n%s", &log)
			}
		})
	}
}
