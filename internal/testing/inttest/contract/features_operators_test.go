//go:build long

package contract

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// statusOfOutage stops the broker for good.
func (s *shop) statusOfOutage() {
	s.server.down()
	if r, status := s.status(jobs.Name); status != 1 || r.waiting != "?" {
		s.t.Errorf("sekali status exits with status %d while the broker is down:\n%s", status, r.text)
	}
}

func (s *shop) healthy() {
	s.t.Helper()
	if r, status := s.status(jobs.Name); status != 0 || r.state != "running" || r.dead != "0" {
		s.t.Errorf("sekali status exits with status %d for a healthy service:\n%s", status, r.text)
	}
}

func (s *shop) console() {
	s.healthy()
	queue := s.queue(jobs.Name)

	// With the broken job, three have failed. Were they a tenth of all, status would call the consumer failing for a minute.
	sound := make([]job, 40)
	for i := range sound {
		sound[i].ID = fmt.Sprint("sound ", i)
	}
	s.publishJobs(jobs.Name, sound...)
	for _, j := range sound {
		s.await(done.Name, j.ID)
	}

	s.send(outgoing{topic: jobs.Name, job: job{ID: "broken", Fails: maxAttempts}})
	s.Until(s.t, "the letter is collected", func() bool { return s.count("sekali_dead_letters") == 1 })
	id := strconv.Itoa(testkit.Count(s.t, s.db, "SELECT id FROM sekali_dead_letters"))

	if r, status := s.status(jobs.Name); status != 3 || r.dead != "1" {
		s.t.Errorf("sekali status exits with status %d for one dead letter:\n%s", status, r.text)
	}
	shown := strings.Join(strings.Fields(s.must(0, "dlq", "show", id)), " ") // the CLI wraps long lines
	testkit.Says(s.t, shown, queue, "broken", "the warehouse is closed")
	testkit.Says(s.t, s.get("/sekali/"), "1 dead letter", queue, "the warehouse is closed")
	testkit.Says(s.t, s.get("/sekali/letter?id="+id), "broken", "never processed", "after 3 attempts")
	testkit.Says(s.t, s.get("/sekali/queue?name="+url.QueryEscape(queue)), "1 would be sent")

	testkit.Exec(s.t, s.db, "INSERT INTO fixed DEFAULT VALUES")
	s.post("/sekali/send", url.Values{"id": {id}, "why": {"fixed"}})
	s.await(done.Name, "broken")
	s.Until(s.t, "the letter is resolved", func() bool { return s.count("sekali_dead_letters WHERE state = 'resolved'") == 1 })
	s.healthy()

	s.publishJobs(jobs.Name, job{ID: "after broken"})
	s.audit.await(jobs.Name, "broken", "after broken")
	if copies, letters := s.audit.reported("outcome duplicate"), s.audit.count("sekali_dead_letters"); copies+letters > 0 {
		s.t.Errorf("the other service got %d copies and %d dead letters", copies, letters)
	}
}

// firstTime sends a call that is refused until it is a dead letter. Only its first time makes it uncertain after a restore.
func (s *shop) firstTime() {
	const waiting = "sekali_dead_letters WHERE state = 'waiting'"
	s.send(outgoing{topic: charges.Name, job: job{ID: "old", Fails: maxAttempts}, eventID: "old", firstTime: time.Now()})
	s.Until(s.t, "the letter is collected", func() bool { return s.count(waiting) == 1 })

	testkit.Must(s.t, recovery.Tables.Migrate(s.t.Context(), s.db))
	testkit.Exec(s.t, s.db, "INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (now(), 'done', now())")
	s.Until(s.t, "the service looks for a restore again", func() bool {
		return s.count("sekali_calls WHERE message_key = 'old' AND until_at < now() - interval '1 s'") == 1
	})

	id := testkit.Count(s.t, s.db, "SELECT max(id) FROM "+waiting)
	s.post("/sekali/send", url.Values{"id": {strconv.Itoa(id)}, "why": {"the bank is open"}})
	s.Until(s.t, "the call is uncertain", func() bool { return s.count("sekali_calls WHERE state = 'uncertain'") == 1 })
	if n := s.reported("called old"); n != maxAttempts {
		s.t.Errorf("%d requests, want %d", n, maxAttempts)
	}
}

func (s *shop) statusOfRetry() {
	delayed := s.reported("delayed")
	s.publishJobs(jobs.Name, job{ID: "postponed", Postponed: true})
	s.Until(s.t, "the retry waits", func() bool { return s.reported("delayed") > delayed })

	var r row
	s.Until(s.t, "status shows the retry", func() bool {
		r, _ = s.status(jobs.Name)
		return r.retrying != "0"
	})
	if r.retrying != "1" {
		s.t.Errorf("one retry waits:\n%s", r.text)
	}
}

func (s *shop) pause() {
	queue := s.queue(jobs.Name)
	s.must(0, "pause", queue, "--why", "a repair")

	// A process notices the pause with a message, within some seconds.
	var ids []string
	send := func() string {
		ids = append(ids, fmt.Sprint("paused ", len(ids)))
		s.send(outgoing{topic: jobs.Name, job: job{ID: ids[len(ids)-1]}})
		return ids[len(ids)-1]
	}
	paused := func() bool { return s.reported("paused") > 0 }
	for !paused() {
		id := send()
		s.Until(s.t, "the probe is handled or held", func() bool { return paused() || s.effects(jobs.Name)[id] > 0 })
	}

	const backlog, held = 40, 10
	before := len(ids)
	for range backlog {
		send()
	}
	s.audit.await(jobs.Name, ids...)
	s.expect(0, "effects WHERE id = ANY (string_to_array($1, ','))", strings.Join(ids[before:], ","))

	r, status := s.status(jobs.Name)
	truthful := r.waiting == "?"
	if s.server.flags != nil { // RabbitMQ leaves out what the process holds
		waiting, _ := strconv.Atoi(strings.TrimSuffix(r.waiting, "+")) // "at least", if the process may hold messages
		truthful = backlog-held <= waiting && waiting <= len(ids)
	}
	if status != 3 || r.state != "paused" || !truthful {
		s.t.Errorf("sekali status exits with status %d for a paused consumer with at least %d messages:\n%s", status, backlog, r.text)
	}
	s.t.Logf("status shows %s waiting and %s retrying", r.waiting, r.retrying)
	const cell = `data-label="Backlog">`
	if page := s.get("/sekali/"); strings.Contains(page, cell) && strings.Count(page, cell+"0<") == strings.Count(page, cell) {
		s.t.Error("the console shows that no message waits")
	}

	s.must(0, "resume", queue, "--why", "repaired")
	s.await(done.Name, ids...)
	s.expect(0, "sekali_dead_letters WHERE state <> 'resolved'")
	s.healthy()
}
