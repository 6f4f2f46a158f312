package sim

import (
	"crypto/rand"
	"strconv"
	"sync"
	"testing"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/google/uuid"
)

// rng is a SplitMix64 generator. Each decision derives its own, because the numbers of a shared stream would depend on
// the order in which Go runs goroutines.
type rng uint64

// seeded returns a generator that depends only on the seed and the keys.
func seeded(seed uint64, keys ...string) *rng {
	hash := new(rng(seed)).next()
	for _, key := range keys {
		for i := range len(key) {
			hash = (hash ^ uint64(key[i])) * 0x100000001b3
		}
		hash = hash<<7 | hash>>57
	}

	return new(rng(hash))
}

// rand returns a generator that depends on the seed, the keys and the simulated time.
func (w *world) rand(keys ...string) *rng {
	return new(rng(seeded(w.seed, keys...).next() ^ uint64(w.elapsed())*0xd1342543de82ef95))
}

func (r *rng) next() uint64 {
	*r += 0x9e3779b97f4a7c15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb

	return z ^ z>>31
}

func (r *rng) intN(n int) int { return int(r.next() % uint64(n)) }

func (r *rng) chance(p float64) bool { return float64(r.next()>>11)/(1<<53) < p }

func (r *rng) between(low, high time.Duration) time.Duration {
	return low + time.Duration(r.next()%uint64(high-low+1))
}

// upTo picks one of the limits and returns a duration up to it, so that each order of magnitude is equally likely.
func (r *rng) upTo(limits ...time.Duration) time.Duration { return r.between(1, pick(r, limits...)) }

// latency of the network. It has nanoseconds, so independent events hardly ever happen at the same instant.
func (r *rng) latency() time.Duration { return r.between(100*time.Microsecond, 3*time.Millisecond) }

func pick[T any](r *rng, values ...T) T { return values[r.intN(len(values))] }

// entropy is the source of Sekali's jitter and IDs. Unlike the stream of testing/cryptotest, it starts again at each
// instant, so the order of two simultaneous reads does not change all later ones.
type entropy struct {
	world *world

	mu    sync.Mutex
	at    time.Duration
	reads map[int]int // at that instant, by size
}

// lastUUIDTime is the time of the last UUID of version 7. Package uuid keeps its IDs rising, and offers no way to reset it.
// Each world begins at the same time, so its IDs would continue those of the longest world before it.
//
//go:linkname lastUUIDTime github.com/google/uuid.lastV7time
var lastUUIDTime int64

// replaceEntropy seeds crypto/rand and package uuid for the whole program.
func replaceEntropy(w *world) (restore func()) {
	original := rand.Reader
	rand.Reader = &entropy{world: w, reads: map[int]int{}}
	uuid.SetRand(rand.Reader)
	lastUUIDTime = 0

	return func() {
		rand.Reader = original
		uuid.SetRand(nil)
	}
}

// jitterSize is what package jitter reads. Simultaneous waits get the same jitter, whichever asks first. IDs must differ.
const jitterSize = 8

func (e *entropy) Read(into []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	if now := e.world.elapsed(); now != e.at {
		e.at = now
		clear(e.reads)
	}
	if len(into) != jitterSize {
		e.reads[len(into)]++
	}

	r := e.world.rand("entropy", strconv.Itoa(len(into)), strconv.Itoa(e.reads[len(into)]))
	for i := range into {
		into[i] = byte(r.next())
	}

	return len(into), nil
}

func TestAWorldGetsTheSameIDsWhateverRanBeforeIt(t *testing.T) {
	idAfter := func(wait time.Duration) (id uuid.UUID) {
		inWorld(t, 1, nil, func(w *world) {
			w.sleep(wait)
			id = must(uuid.NewV7())
		})
		return id
	}

	first := idAfter(time.Second)
	idAfter(1000 * time.Hour)
	if again := idAfter(time.Second); again != first {
		t.Errorf("the ID is %s, and was %s", again, first)
	}
}
