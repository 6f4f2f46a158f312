//go:build long

package contract

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// attachedStorm is the storm of lanes on an attached router with Retry, PoisonQueue and the handlers of addCQRS.
type attachedStorm struct {
	*laneStorm

	provider *provider
	poisoned int // the jobs that must have become dead letters
}

func TestAnAttachedRouterKeepsItsBooksThroughAStorm(t *testing.T) {
	testkit.Heavy(t)
	cliPath(t) // a trapped message cannot wait for the compiler
	s := newAttachedStorm(t)
	s.start()
	s.start()

	s.round("a deploy", s.deploy)
	s.round("a kill", s.kill)
	s.round("a kill after a commit", s.killAt(afterCommit))
	s.round("a kill between two tries", s.killAt(afterRetry))
	s.round("a kill after a call", s.killAt(afterCall))
	s.round("a kill of the relay", s.killAt(afterRelay))
	s.round("an outage of the database", s.outageBeyondLease)
	s.round("an outage of the database after a call", s.outageAfterCall)
	s.round("poisoned jobs and their redrive", s.poisonAndRedrive)
	s.round("a kill of both instances", s.killBoth)

	cards := slices.DeleteFunc(slices.Clone(s.want), func(j job) bool { return !j.isCharged() })
	s.awaitAll(charged.Name, cards...)
	s.finish(keyOrder)
	s.checkOnce(map[string][]job{charged.Name: cards})
	s.checkPoisonTopic()
	s.check(cards)
}

func newAttachedStorm(t *testing.T) *attachedStorm {
	b := newBank(t, pathNamed("mill-pair-poison"), scenario{})
	b.allowEarlyClaims()
	s := &attachedStorm{laneStorm: &laneStorm{bank: b, jobsQueue: b.queue(jobs.Name), dbProxy: b.proxyDatabase()}}

	s.provider = &provider{keys: map[string][]string{}}
	web := httptest.NewServer(s.provider)
	t.Cleanup(web.Close)
	s.settings.Provider = web.URL
	s.settings.Release = newRelease // so that each job names its command

	return s
}

// killAt returns a fault that lets the held jobs go on, and kills the instance that reaches a point first.
func (s *attachedStorm) killAt(at point) func(*instance, func()) {
	return func(_ *instance, sendLater func()) { s.replace(s.catch(at, sendLater)) }
}

// outageAfterCall cuts the database off while an instance has the provider's answer only in its memory.
func (s *attachedStorm) outageAfterCall(_ *instance, sendLater func()) {
	caller := s.catch(afterCall, sendLater)
	pauses := caller.Out.Count("paused")

	s.dbProxy.Down()
	s.release()
	s.until("the instance notices the outage", func() bool { return caller.Out.Count("paused") > pauses })
	s.tempt()
	s.dbProxy.Up()
}

// poisonAndRedrive gives five accounts a job that keeps failing, and kills an instance that has just made a letter. The later
// jobs of these accounts wait for the redrive, during which another instance is killed.
func (s *attachedStorm) poisonAndRedrive(_ *instance, sendLater func()) {
	broken := s.traffic(5, laneAccounts)
	for i := range broken {
		broken[i].Fails = maxAttempts
	}
	s.poisoned += len(broken)

	s.replace(s.catch(afterDeadLetter, func() {
		s.submit(broken...)
		s.offer(broken...)
	}))
	sendLater()
	s.awaitLetters(s.poisoned)
	s.awaitAll(jobs.Name, s.want[len(s.want)-1]) // its account has no letter

	s.fix()
	redrive := s.command(s.redriveArgs()...)
	redrive.Stdout = s.t.Output()
	redrive.Stderr = s.t.Output()
	s.replace(s.catch(beforeCommit, func() { testkit.Must(s.t, redrive.Start()) }))
	testkit.Must(s.t, redrive.Wait())
}

func (s *attachedStorm) check(cards []job) {
	sent := len(s.want) - s.numbers[probeAccount]
	duplicates := s.reported("outcome duplicate " + s.jobsQueue + "\n")
	retries := s.reported(retriedInPlace)
	letters := s.count("sekali_dead_letters")
	repeatedCalls := s.provider.check(s.t, cards)
	s.t.Logf("%d jobs on %d instances: %d sent twice, %d duplicates skipped, %d failing, %d failed tries, %d dead letters, "+
		"%d calls, %d repeated with their key",
		sent, len(s.instances), s.copies, duplicates, s.flaky, retries, letters, len(cards), repeatedCalls)

	if sent < messages || duplicates < s.copies/2 || retries < s.flaky || repeatedCalls == 0 {
		s.t.Error("the storm had too few jobs, duplicates, retries or interrupted calls to prove anything")
	}
	if letters != s.poisoned {
		s.t.Errorf("%d poisoned jobs have left %d dead letters", s.poisoned, letters)
	}
	for key, n := range s.rows(openLetters) {
		s.t.Errorf("%s has %d open dead letters", key, n)
	}
}

// provider is a payment provider that charges a card once for each idempotency key.
type provider struct {
	mu   sync.Mutex
	keys map[string][]string // of all requests, by the ID of the job
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	id, err := io.ReadAll(r.Body)
	key := r.Header.Get("Idempotency-Key")
	if err != nil || key == "" {
		http.Error(w, "the request lacks its body or its key", http.StatusBadRequest)
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys[string(id)] = append(p.keys[string(id)], key)
}

// check fails the test unless these cards and no others were charged once. It returns the number of repeated requests.
func (p *provider) check(t *testing.T, cards []job) (repeated int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(p.keys) != len(cards) {
		t.Errorf("the provider has charged %d cards, want %d", len(p.keys), len(cards))
	}
	for _, j := range cards {
		requests := p.keys[j.ID]
		keys := slices.Compact(slices.Clone(requests))
		if len(keys) != 1 {
			t.Errorf("the provider has charged %s under the keys [%s]", j.ID, strings.Join(keys, ", "))
		}
		repeated += len(requests) - len(keys)
	}

	return repeated
}
