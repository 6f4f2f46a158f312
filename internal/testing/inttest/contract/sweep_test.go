package contract

import (
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var wholeSweep = flag.Bool("whole", false, "run every point of the sweep instead of a sample")

// fault is what the sweep does to one request.
type fault struct {
	name string
	fate faultproxy.Fate
	// kills is whether the process dies before it can notice the fate of its request.
	kills bool
	// lasts is whether the request has the same fate when it is repeated. A single fault never reaches the error
	// paths behind a retry.
	lasts bool
}

var (
	requestLost  = fault{name: "request-lost", fate: faultproxy.RequestLost}
	keepsFailing = fault{name: "keeps-failing", fate: faultproxy.RequestLost, lasts: true}
	answerLost   = fault{name: "answer-lost", fate: faultproxy.AnswerLost}
	executedLate = fault{name: "late", fate: faultproxy.ExecutedLate}
	diesBefore   = fault{name: "dies-before", fate: faultproxy.RequestLost, kills: true}
	diesAfter    = fault{name: "dies-after", fate: faultproxy.AnswerLost, kills: true}
	refused      = fault{name: "refused", fate: faultproxy.Refused, lasts: true}
)

// faultsFor returns the faults that can have different results. If a request changes nothing for good, the loss of its
// answer equals the loss of the request, and a death there equals a death before the next durable request.
func faultsFor(r faultproxy.Request) []fault {
	faults := []fault{keepsFailing}
	if r.Durable {
		faults = append(faults, requestLost, answerLost, executedLate, diesBefore, diesAfter)
	}
	if r.Refusable {
		faults = append(faults, refused)
	}

	return faults
}

// step is one request of a story. It is found again in another run by its sender, its text and its number.
type step struct {
	faultproxy.Request

	sender string // "service", or a command of the CLI
	nth    int    // among the sender's requests with this text, from 1
}

// housekeeping matches the commits that create tables, or that a timer causes, such as heartbeats.
var housekeeping = regexp.MustCompile(
	`^COMMIT after (CREATE|ALTER|\w+ sekali_(schema|history|instances|processes|consumers|outbox_relay)\b)`)

// movesMessage reports whether the step changes where a message is, or what has become of it.
func (s step) movesMessage() bool { return s.Durable && !housekeeping.MatchString(s.Name) }

// recurs reports whether the step only repeats earlier ones, as a poll does.
func (s step) recurs() bool {
	if s.movesMessage() {
		return s.nth > 4
	}
	if s.Durable {
		return s.nth > 1
	}

	return s.nth > 2
}

func (s step) checksum() uint32 { return crc32.ChecksumIEEE([]byte(s.sender + s.Text)) }

func (s step) String() string {
	const longest = 70
	name := strings.NewReplacer(",", "", "sekali_", "").Replace(s.Name)

	return fmt.Sprintf("%s:%.*s:%08x:%d", s.sender, longest, name, s.checksum(), s.nth)
}

// faults returns the faults that the step gets in this test run. In the sample, a share of the steps gets one fault each.
// The choice depends only on the seed and the step, because the other steps of a story vary from run to run.
func (s step) faults(in story) []fault {
	all := faultsFor(s.Request)
	if *wholeSweep {
		return all
	}

	share := 0.02
	if s.movesMessage() {
		share = 0.5
	}

	identity := crc32.ChecksumIEEE([]byte(in.name + s.String()))
	random := rand.New(rand.NewPCG(*firstSeed, uint64(identity)))
	if random.Float64() >= share {
		return nil
	}

	return []fault{all[random.IntN(len(all))]}
}

// TestSweep plays each story without a fault to list its requests, and then again for each request and fault.
func TestSweep(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	cliPath(t) // a story that waits for the compiler has further steps

	var counts sweepCounts
	t.Cleanup(func() { counts.check(t) })
	for _, p := range mainPaths {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			sweep(t, p, &counts)
		})
	}
}

// sweep strikes a step that moves a message in each story, and any other step in the first story that has it.
func sweep(t *testing.T, p path, counts *sweepCounts) {
	taken := map[step]bool{}
	for _, s := range stories {
		if s.needsPoisonQueue && p.wiring != withPoisonQueue {
			continue
		}
		if isQuick := testkit.Size(true, false) && !*wholeSweep; s.long && (isQuick || *against != "") {
			continue
		}

		clean := &saboteur{}
		s.run(t, p, clean)
		if t.Failed() || len(clean.seenSteps()) == 0 {
			t.Fatalf("the story %s fails without a fault, or has no requests", s.name)
		}

		for _, at := range clean.seenSteps() {
			if at.recurs() || taken[at] {
				continue
			}
			taken[at] = !at.movesMessage()

			for _, f := range at.faults(s) {
				t.Run(fmt.Sprintf("%s/%s/%s", s.name, at, f.name), func(t *testing.T) {
					t.Parallel()
					with := &saboteur{target: at, fault: f}
					defer counts.add(with) // also after t.Fatal
					s.run(t, p, with)

					if !with.hasStruck() {
						t.Skip("this run did not have the request")
					}
				})
			}
		}
	}
}

type sweepCounts struct{ played, struck atomic.Int64 }

func (c *sweepCounts) add(run *saboteur) {
	c.played.Add(1)
	if run.hasStruck() {
		c.struck.Add(1)
	}
}

// check fails if the steps have lost their identity, so that the sweep tests nothing. A few are always missing, because
// timing decides whether a poll comes twice.
func (c *sweepCounts) check(t *testing.T) {
	const enoughToJudge = 20

	played, struck := c.played.Load(), c.struck.Load()
	t.Logf("%d runs, in %d of which the fault struck", played, struck)
	if played >= enoughToJudge && struck < played/2 {
		t.Error("most faults have not struck: does the text of each request still leave out its values?")
	}
}
