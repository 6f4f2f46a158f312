//go:build long

package contract

import (
	"slices"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// temptation is how long a fault stays at its worst. An instance that rightly stands by gives no signal, so the fault
// lasts for several of its attempts to take the queue.
const temptation = 3 * time.Second

// tempt ends early if a job has overtaken another.
func (s *laneStorm) tempt() {
	testkit.Poll(temptation, func() bool { return s.misordered() > 0 })
}

func (s *laneStorm) deploy(reader *instance, sendLater func()) {
	s.start()
	reader.stop(func() {
		testkit.Until(s.t, "the reader is stopping", func() bool { return !reader.ready() })
		sendLater()
		s.tempt()
		s.release()
	})
}

func (s *laneStorm) deployBoth(reader *instance, sendLater func()) {
	other := s.standby(reader)
	s.deploy(reader, sendLater)
	s.start()
	other.stop(func() {})
}

func (s *laneStorm) standby(reader *instance) *instance {
	return slices.DeleteFunc(s.running(), func(in *instance) bool { return in == reader })[0]
}

func (s *laneStorm) kill(reader *instance, sendLater func()) {
	reader.Kill()
	sendLater()
	s.start()
}

func (s *laneStorm) killBoth(reader *instance, sendLater func()) {
	s.standby(reader).Kill()
	s.kill(reader, sendLater)
	s.start()
}

// freeze stops a process, as a paused virtual machine does.
func (s *laneStorm) freeze(in *instance) (thaw func()) {
	testkit.Must(s.t, in.Signal(syscall.SIGSTOP))
	return func() { testkit.Must(s.t, in.Signal(syscall.SIGCONT)) }
}

// freezeBeyondLease leaves only the broker's count of consumers to hold off the standby.
func (s *laneStorm) freezeBeyondLease(reader *instance, sendLater func()) {
	holder := s.holder()
	thaw := s.freeze(reader)
	s.awaitEndOfLease(holder)
	s.tempt()

	sendLater()
	s.tempt()
	thaw()
}

// freezeBeyondHeartbeats thaws the reader, with its open transactions and prefetched jobs, while its successor works.
func (s *laneStorm) freezeBeyondHeartbeats(reader *instance, sendLater func()) {
	holder := s.holder()
	thaw := s.freeze(reader)
	sendLater()
	s.until("the standby has the queue", func() bool { return s.holder() != holder })

	s.tempt()
	thaw()
}

// outageBeyondLease ends the lease of a reader that keeps its jobs. Afterwards, the standby may be the first to ask for it.
func (s *laneStorm) outageBeyondLease(_ *instance, sendLater func()) {
	holder := s.holder()
	s.dbProxy.Down()
	s.release()
	sendLater()

	s.awaitEndOfLease(holder)
	s.dbProxy.Up()
}

// outageBeyondTurn lasts until the reader has given its jobs back to the broker.
func (s *laneStorm) outageBeyondTurn(_ *instance, sendLater func()) {
	s.dbProxy.Down()
	s.release()
	sendLater()

	s.until("the reader has left the queue", func() bool {
		q, err := s.channel.QueueDeclarePassive(s.jobsQueue, true, false, false, false, nil)
		testkit.Must(s.t, err)
		return q.Consumers == 0
	})
	s.dbProxy.Up()
}

// stall makes a quorum queue count no consumer although it has one. A classic queue does not answer at all.
func (s *laneStorm) stall(_ *instance, sendLater func()) {
	s.broker.suspendFor(s.t, s.server.address, s.jobsQueue, temptation)

	sendLater()
	s.tempt()
}

// deployDuringStall lets the reader close its channel and release its lease before the queue has taken its jobs back.
func (s *laneStorm) deployDuringStall(reader *instance, sendLater func()) {
	sendLater()
	resume := s.broker.suspend(s.t, s.server.address, s.jobsQueue)
	successor := s.launch()

	reader.stop(func() {
		testkit.Until(s.t, "the reader is stopping", func() bool { return !reader.ready() })
		reader.trap(nowhere)
		testkit.Poll(2*temptation, func() bool { return !reader.Alive() }) // it may have to wait for the queue
		s.tempt()
		resume()
	})

	// A start gives up after 30 s without an answer of its queue, and is then repeated, as Kubernetes does.
	s.until("the new instance is ready or has given up", func() bool { return !successor.Alive() || successor.ready() })
	if !successor.Alive() {
		testkit.Says(s.t, successor.Log.String(), "look for queue", "deadline exceeded")
		s.start()
	}
}

// holder names the session that has, or last had, the lease on the queue.
func (s *laneStorm) holder() (name string) {
	testkit.Must(s.t, s.db.QueryRow("SELECT holder FROM sekali_turns").Scan(&name))
	return name
}

func (s *laneStorm) awaitEndOfLease(holder string) {
	s.t.Helper()
	s.until("the lease has ended", func() bool { return s.count("sekali_turns WHERE holder = $1 AND ends_at > now()", holder) == 0 })
}
