//go:build long

package contract

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	messages, kills = 2000, 20
	// Each round of the storm has two numbers of each ordered group, and jobs without an order.
	groups, perRound = 15, messages / kills
	ordered          = 2 * groups * kills
	// outage is the least time for which the server is down.
	outage = 5 * time.Second
)

// storm is a rig with what it has sent.
type storm struct {
	*rig

	size   int    // the number of instances
	verify func() // checks the result; settle calls it before it gives up

	jobs, changes        []job
	twice, flaky, broken int
	rebalances           int
	outage               time.Duration
	began                time.Time
}

// points are where the kills strike, in turn.
var points = []point{beforeCommit, afterCommit, afterRetry, afterDeadLetter, afterRelay}

func newStorm(t *testing.T, server *server, size int) *storm {
	s := &storm{rig: newRig(t, server, "storm", 300*time.Millisecond), size: size, began: time.Now()}
	s.verify = s.check

	return s
}

func (s *storm) startAll() {
	for range s.size {
		s.start()
	}
}

func TestStormLosesAndDoublesNothing(t *testing.T) {
	eachBroker(t, append([]kind{activeMQQueues}, pubSubs...), func(t *testing.T, server *server) {
		s := newStorm(t, server, 2)
		s.startAll()

		for round := range kills {
			s.settle("the instances have caught up", func() bool { // so that the kills are spread over all messages
				return s.count("effects WHERE handler = $1", jobs.Name) >= s.sound()-3*perRound
			})
			all := s.plan(round)
			if round == kills/2 {
				s.catch(beforeCommit, func() { s.send(all[:len(all)/2]...) })
				s.disturb()
				all = all[len(all)/2:]
			}
			s.replace(s.catch(points[round%len(points)], func() { s.send(all...) }))
		}
		s.step("the kills")

		s.settle("all broken jobs are dead letters", func() bool {
			return s.count("sekali_dead_letters") >= s.broken && s.count("effects WHERE handler = $1", done.Name) >= s.sound()
		})
		// A killed instance keeps its partitions and the leases of its retries for a while. A copy that came after the fix
		// would resolve its letter without a redrive.
		s.settle("the messages of killed instances have come again", func() bool {
			return (server.admin == nil || s.atEnd()) && s.count("sekali_queued") == 0
		})
		s.step("the backlog")

		testkit.Exec(t, s.db, "INSERT INTO fixed DEFAULT VALUES")
		s.redrive(jobs.Name, s.disturb)
		s.redrive(changes.Name, func() { s.replace(s.running()...) })
		s.step("the redrives")

		s.settle("all messages have taken effect", func() bool {
			return s.count("(SELECT DISTINCT handler, id FROM effects) e") == 2*messages
		})
		s.drain()
		s.check()
	})
}

// plan returns the messages of a round. A tenth fails: half of these pass at a retry, and half become dead letters. A third
// has no event_id, and a third is sent twice with the same. The two numbers of a group may overtake each other.
func (s *storm) plan(round int) (all []outgoing) {
	for i := range perRound {
		n := round*perRound + i
		o := outgoing{topic: jobs.Name, job: job{ID: fmt.Sprint("job-", n)}}
		if i < 2*groups {
			o.topic, o.Group, o.Number = changes.Name, fmt.Sprint("group-", i/2), 2*round+i%2+1
		}

		switch {
		case o.Group != "" && i == 2*(round-(kills-groups)), // once in each group, which then waits for the redrive
			i >= perRound-4, i == perRound-5 && round < kills-groups:
			o.Fails, o.Permanent = maxAttempts, i%2 == 1
			s.broken++
		case i == 2*(round%groups)+1, i >= 50 && i < 54:
			o.Fails = 1 + n%(maxAttempts-1)
			s.flaky++
		}

		if n%3 > 0 {
			o.eventID = o.ID
		}
		if all = append(all, o); n%3 == 2 {
			all = append(all, o)
			s.twice++
		}

		if o.Group == "" {
			s.jobs = append(s.jobs, o.job)
		} else {
			s.changes = append(s.changes, o.job)
		}
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	return all
}

// sound counts the unordered jobs that need no redrive.
func (s *storm) sound() int { return len(slices.DeleteFunc(slices.Clone(s.jobs), job.broken)) }

func (s *storm) step(what string) {
	s.t.Logf("%3.0f s: after %s, %d effects", time.Since(s.began).Seconds(), what, s.count("effects"))
}

// replace kills instances, and starts others.
func (s *storm) replace(victims ...*instance) {
	for _, in := range victims {
		in.Kill()
	}
	s.release()

	for range victims {
		s.launch()
	}
	if n := len(s.running()); n != s.size {
		s.t.Fatalf("%d instances run: one has ended by itself", n)
	}
}

// disturb restarts the server while messages are trapped, and releases them during the outage. On the Kafka fake, a third
// instance joins and leaves.
func (s *storm) disturb() {
	if s.server.down == nil {
		s.rebalance()
		return
	}

	for _, in := range s.running() { // Run gives up a start after 30 s, and a server's restart can take longer
		in.Until(in.t, "the instance has started", func() bool { return in.Log.Count("the service runs") > 0 })
	}

	began := time.Now()
	s.server.down()
	s.release()
	testkit.Until(s.t, "an instance notices the outage", func() bool {
		running := s.running()
		return len(running) < s.size || slices.ContainsFunc(running, func(in *instance) bool { return !in.ready() })
	})
	time.Sleep(time.Until(began.Add(outage)))
	s.server.up()
	s.outage += time.Since(began)
}

func (s *storm) rebalance() {
	queue := s.queue(jobs.Name)
	generation := s.server.generation(queue)
	rebalanced := func() {
		testkit.Until(s.t, "the group has a new generation", func() bool { return s.server.generation(queue) > generation })
		s.rebalances++
	}

	third := s.launch()
	rebalanced()
	s.release()
	third.Until(third.t, "the third instance is ready", third.ready)
	generation = s.server.generation(queue)
	third.stop(rebalanced)
}

// settle waits for a state that a lost message would prevent. It ends the test if nothing happens for a long time.
func (s *storm) settle(what string, reached func() bool) {
	for !reached() {
		before := s.count("effects")
		if !testkit.Poll(90*time.Second, func() bool { return reached() || s.count("effects") > before }) {
			s.t.Errorf("waited in vain until %s: %d of %d dead letters", what, s.count("sekali_dead_letters"), s.broken)
			for _, in := range s.running() { // their logs get the stacks
				testkit.Must(s.t, in.Signal(syscall.SIGQUIT))
				<-in.Ended()
			}
			s.verify()
			s.t.FailNow()
		}
	}
}

var resumeHint = regexp.MustCompile(`sekali dlq redrive --resume ([\w-]+)`)

// redrive sends the letters of a topic with the CLI, and strikes when the first one is being handled and others wait.
func (s *storm) redrive(topic string, strike func()) {
	queue := s.queue(topic)
	out := new(testkit.Log)
	cmd := s.command("dlq", "redrive", "--queue", queue, "--rate", "10", "--why", "fixed", "--yes")
	cmd.Stdout, cmd.Stderr = out, out
	unsent := func() int {
		return s.count("sekali_dead_letters WHERE queue = $1 AND state IN ('waiting', 'sending')", queue)
	}

	letters := unsent()
	s.catch(beforeCommit, func() {
		testkit.Must(s.t, cmd.Start())
		testkit.Until(s.t, "the redrive has begun", func() bool { return unsent() < letters })
	})
	left := unsent()
	if left == 0 {
		s.t.Errorf("the fault does not strike during the redrive: %d of %d letters are not sent", left, letters)
	}
	strike()

	err := cmd.Wait()
	s.t.Logf("redrive of %d letters, a fault with %d to go: %s\n%s", letters, left, cmd.ProcessState, tail(out.String()))
	if hint := resumeHint.FindStringSubmatch(out.String()); err != nil && hint != nil {
		s.must(0, "dlq", "redrive", "--resume", hint[1])
	} else if err != nil {
		s.t.Fatal("the redrive failed, and does not say how to continue")
	}
	if n := unsent(); n > 0 {
		s.t.Errorf("the CLI exits with status 0, but %d letters are not sent", n)
	}
}

func tail(text string) string { return text[max(0, len(text)-600):] }

// allowEarlyClaims makes the service one loop under "make test-early", because only a loop has early claims. It does not suit
// the storms that need a slow job beside others, or that count the duplicates of ordered messages.
func (r *rig) allowEarlyClaims() {
	if sqldb.EarlyClaimsForced() {
		r.settings.Concurrency = 1
	}
}
