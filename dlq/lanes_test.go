package dlq_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Key "a" has Kafka's offsets, and group "b" only the times of its failures.
func TestARedriveRestoresTheOrderOfEachKeyAcrossBatches(t *testing.T) {
	each(t, func(r *rig) {
		const letters = 12
		for seed, batch := range []int{1, 3, 500} {
			for _, n := range rand.New(rand.NewPCG(uint64(seed), 0)).Perm(letters) {
				headers := map[string]any{wire.RecordKey: "a", wire.RecordOffset: strconv.Itoa(n)}
				if n%2 == 1 {
					failed := time.Now().Add(time.Duration(n-letters) * time.Hour)
					headers = map[string]any{wire.JMSGroup: "b", wire.HeaderFirstFailure: failed.Format(time.RFC3339Nano)}
				}
				msg := r.died(strconv.Itoa(seed*letters+n), strconv.Itoa(n), headers)
				msg.SetContext(context.Background()) // not from RabbitMQ
				r.must(r.collect(msg))
			}

			c := all()
			c.Batch = batch
			r.redrive(c)

			var sent [2][]int
			for _, msg := range r.pub.take() {
				n, _ := strconv.Atoi(string(msg.Payload))
				sent[n%2] = append(sent[n%2], n)
			}
			for _, order := range sent {
				if len(order) != letters/2 || !slices.IsSorted(order) {
					r.Errorf("in batches of %d, a key was sent as %v", batch, order)
				}
			}
		}
	})
}
