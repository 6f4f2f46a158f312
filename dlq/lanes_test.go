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

// Key "a" has Kafka's offsets. Group "b", and lane "c" of RabbitMQ, have only the times of their failures.
func TestARedriveRestoresTheOrderOfEachKeyAcrossBatches(t *testing.T) {
	each(t, func(r *rig) {
		const letters = 18
		for seed, batch := range []int{1, 3, 500} {
			for _, n := range rand.New(rand.NewPCG(uint64(seed), 0)).Perm(letters) {
				headers := map[string]any{wire.RecordKey: "a", wire.RecordOffset: strconv.Itoa(n)}
				failed := time.Now().Add(time.Duration(n-letters) * time.Hour).Format(time.RFC3339Nano)
				switch n % 3 {
				case 1:
					headers = map[string]any{wire.JMSGroup: "b", wire.HeaderFirstFailure: failed}
				case 2:
					headers = map[string]any{wire.HeaderLane: "c", wire.HeaderFirstFailure: failed}
				}
				msg := r.died(strconv.Itoa(seed*letters+n), strconv.Itoa(n), headers)
				if n%3 != 2 {
					msg.SetContext(context.Background()) // not from RabbitMQ
				}
				r.must(r.collect(msg))
			}

			c := all()
			c.Batch = batch
			r.redrive(c)

			var sent [3][]int
			for _, msg := range r.pub.take() {
				n, _ := strconv.Atoi(string(msg.Payload))
				sent[n%3] = append(sent[n%3], n)
			}
			for _, order := range sent {
				if len(order) != letters/3 || !slices.IsSorted(order) {
					r.Errorf("in batches of %d, a key was sent as %v", batch, order)
				}
			}
		}
	})
}
