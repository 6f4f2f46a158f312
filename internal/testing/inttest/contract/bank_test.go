package contract

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// bank is the rig of a scenario. It remembers the jobs that must take effect.
type bank struct {
	*rig

	inSilence outcome
	producer  broker.Broker
	numbers   map[string]int // the last of each account
	want      []job          // in the order that a loop would give them
}

func newBank(t *testing.T, p path, s scenario) *bank {
	testkit.Postgres(t)
	prefix := "bank-" + strings.ToLower(rand.Text()[:10]) + "."
	at := site{topic: prefix + jobs.Name, partitions: 4, hasPoisonTopic: p.wiring.hasPoisonTopic()}
	if s.onePartition {
		at.partitions = 1
	}
	server := p.server(t, at)
	server.name = p.name
	server.stalls = server.stalls || p.bare // by default, a queue is one loop

	b := &bank{rig: p.store.newRig(t, server, "bank", 300*time.Millisecond), numbers: map[string]int{}}
	b.settings.Prefix = prefix
	b.settings.Wiring = p.wiring
	b.settings.Bare = p.bare
	b.settings.README = p.bare
	b.inSilence = p.inSilence
	b.producer = server.open(t, "producer")
	t.Cleanup(func() { b.producer.Close() })
	if server.address == service.InProcess {
		server.foreign = b.writeToOutbox
	}

	return b
}

func (b *bank) writeToOutbox(t *testing.T, topic string, msgs []*message.Message) {
	out, err := outbox.Open(t.Context(), b.db, outbox.Config{})
	testkit.Must(t, err)
	testkit.Must(t, out.In(b.db).Publish(topic, msgs...))
}

// job returns the next job of an account.
func (b *bank) job(account string, amount int) job {
	b.numbers[account]++
	n := b.numbers[account]

	j := job{ID: fmt.Sprint(account, n), Group: account, Number: n, Amount: amount}
	if b.settings.Release != untyped {
		j.Type = paymentType
	}

	return j
}

// traffic returns n jobs for the accounts in turn, each of which has one letter as its name. Whether a withdrawal is
// refused depends on the jobs before it.
func (b *bank) traffic(n int, accounts string) []job {
	amounts := []int{50, -30, -40, 25, -35, 10, -20}
	all := make([]job, n)
	for i := range all {
		account := string(accounts[i%len(accounts)])
		all[i] = b.job(account, amounts[b.numbers[account]%len(amounts)])
	}

	return all
}

// submit sends jobs that must take effect.
func (b *bank) submit(all ...job) {
	b.t.Helper()
	b.want = append(b.want, all...)
	b.offer(all...)
}

// offer sends jobs without expecting a further effect, such as copies.
func (b *bank) offer(all ...job) {
	b.t.Helper()
	b.sendThrough(b.producer, b.envelopes(all))
}

func (b *bank) envelopes(all []job) []outgoing {
	header := cmp.Or(b.server.laneHeader, "account")
	if b.settings.Numbered {
		header = ""
	}

	envelopes := make([]outgoing, len(all))
	for i, j := range all {
		envelopes[i] = outgoing{topic: jobs.Name, job: j, eventID: j.ID, laneHeader: header}
	}

	return envelopes
}

// open counts the jobs that have no effect in a handler yet.
func (b *bank) open(handler string, all []job) (n int) {
	effects := b.effects(handler)
	for _, j := range all {
		if effects[j.ID] == 0 {
			n++
		}
	}

	return n
}

// awaitAll waits for the effects of jobs in a handler. Only a standstill ends the test.
func (b *bank) awaitAll(handler string, all ...job) {
	b.t.Helper()
	for left := b.open(handler, all); left > 0; {
		before := left
		b.until(fmt.Sprintf("the last %d of %d effects in %s", left, len(all), handler), func() bool {
			left = b.open(handler, all)
			return left < before
		})
	}
}

// awaitLetters returns when n dead letters are in the table.
func (b *bank) awaitLetters(n int) {
	b.t.Helper()
	b.until(fmt.Sprint(n, " dead letters"), func() bool { return b.count("sekali_dead_letters") >= n })
}

// fix cures the broken jobs.
func (b *bank) fix() { testkit.Exec(b.t, b.db, "INSERT INTO fixed VALUES (1)") }

func (b *bank) redrive() {
	b.t.Helper()
	b.must(0, b.redriveArgs()...)
}

func (b *bank) redriveArgs() []string {
	return []string{"dlq", "redrive", "--queue", b.queue(jobs.Name), "--why", "fixed", "--yes"}
}

// stopCaught shuts down an instance that holds a message in a trap. The message goes on after the shutdown has begun.
func (b *bank) stopCaught(in *instance) {
	b.t.Helper()
	in.stop(func() {
		testkit.Until(b.t, "the instance is stopping", func() bool { return !in.ready() })
		b.release()
	})
}

func (b *bank) stopAll() {
	b.t.Helper()
	for _, in := range b.running() {
		in.stop(func() {})
	}
}

// finish waits for all jobs, stops the service, and checks the books. A last job of each account follows the copies that
// could still have an effect.
func (b *bank) finish(promised sequence) {
	b.t.Helper()
	b.awaitAll(jobs.Name, b.want...)

	b.submit(b.lastJobs()...)
	b.awaitAll(done.Name, b.want...)

	b.stopAll()
	b.checkBooks(b.want, promised)
}

// lastJobs returns a job of each account that changes no balance.
func (b *bank) lastJobs() (last []job) {
	for _, account := range slices.Sorted(maps.Keys(b.numbers)) {
		last = append(last, b.job(account, 0))
	}

	return last
}
