package dlq_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// sharedKey models the consumer of a producer that gives all its messages the key "k".
type sharedKey struct {
	*rig

	queued  []*message.Message
	claims  map[string]string // bodies by key
	broken  map[string]bool   // by body
	effects map[string]int    // by body
}

// deliver handles the queued message i.
func (s *sharedKey) deliver(i int) {
	m := s.queued[i]
	s.queued = slices.Delete(s.queued, i, i+1)
	key, body := "k", string(m.Payload)
	if _, given, ok := strings.Cut(m.Metadata[wire.HeaderKey], "/"); ok {
		key = given
	}

	switch claimed := s.claims[key]; {
	case claimed == body:
	case claimed == "" && !s.broken[body]:
		s.process(key, body)
		s.claims[key] = body
		s.effects[body]++
	case m.Metadata[wire.HeaderRedrive] != "":
		s.store(s.again(m, key))
	default:
		s.store(s.died(key, body))
	}
}

// send redrives letters, but repeats no processed one on purpose.
func (s *sharedKey) send(f dlq.Filter, asNew bool) {
	if asNew {
		f.Verdicts = []dlq.Verdict{dlq.New, dlq.Conflict, dlq.Unknown}
	}
	s.redrive(dlq.RedriveConfig{Filter: f, AsNew: asNew, Note: note, Rate: -1, Cap: 100})
	s.queued = append(s.queued, s.pub.take()...)
}

func (s *sharedKey) reopenDiscarded(f dlq.Filter) {
	f.States = []dlq.State{dlq.Discarded}
	_, err := s.letters.Reopen(s.Context(), f, note)
	s.must(err)
}

// act takes one random step of the producer, the consumer or an operator.
func (s *sharedKey) act(random *rand.Rand, bodies []string) {
	body, chosen := bodies[random.IntN(len(bodies))], dlq.Filter{Key: "k"}
	if letters := s.list(dlq.Filter{}, dlq.OldestFirst); len(letters) > 0 && random.IntN(2) == 0 {
		chosen = dlq.Filter{IDs: []int64{letters[random.IntN(len(letters))].ID}}
	}

	var err error
	switch n := random.IntN(14); {
	case n < 5 && len(s.queued) > 0:
		s.deliver(random.IntN(len(s.queued)))
	case n < 7:
		s.queued = append(s.queued, message.NewMessage("", []byte(body)))
	case n < 10:
		s.send(chosen, n < 9)
	case n == 10:
		s.broken[body] = !s.broken[body]
	case n == 11:
		_, err = s.letters.Discard(s.Context(), chosen, note)
	case n == 12:
		s.reopenDiscarded(chosen)
	default:
		_, err = private.Of(s.letters).Retain(s.Context(), retention.Config{})
	}
	s.must(err)
}

func TestResendsAndRedrivesAsNewApplyEachMessageOnce(t *testing.T) {
	t.Parallel()
	bodies := []string{"lamp", "desk", "chair"}
	for seed := range uint64(testkit.Size(10, 200)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := &sharedKey{
				rig: newRig(t, databases[3], dlq.Config{}), claims: map[string]string{}, effects: map[string]int{},
				broken: map[string]bool{"lamp": true, "desk": true, "chair": seed%2 == 0},
			}
			random := rand.New(rand.NewPCG(seed, 0))
			for range 80 {
				s.act(random, bodies)
			}

			clear(s.broken)
			for range len(bodies) + 2 {
				for _, body := range bodies {
					s.queued = append(s.queued, message.NewMessage("", []byte(body)))
				}
				s.reopenDiscarded(dlq.Filter{Key: "k"})
				s.send(dlq.Filter{Key: "k"}, true)
				for len(s.queued) > 0 {
					s.deliver(0)
				}
			}

			for _, body := range bodies {
				if s.effects[body] != 1 {
					t.Errorf("the %s took effect %d times; claims: %v", body, s.effects[body], s.claims)
				}
			}
		})
	}
}
