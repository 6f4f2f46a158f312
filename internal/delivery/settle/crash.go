package settle

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// deathLimit is how many processes must die while a message runs alone, before it becomes a dead letter.
	deathLimit = 3
	// proofLasts is how long after the last death the message and its copies are refused. Later, the fault may be
	// fixed, so they get another run.
	proofLasts = time.Hour
	// aloneFirst limits a suspect's wait for other runs, and then their wait for the suspect. It doubles with each
	// death that proved nothing, so a message that crashes the process slowly is found, too.
	aloneFirst     = 30 * time.Second
	aloneDoublings = 4
)

// errCrashes spells out deathLimit, because status masks the digits in errors.
var errCrashes = inbox.Permanent(errors.New("the message crashes the process, which died three times while it " +
	"handled no other message: look for a fatal error or an out-of-memory kill of the service, fix it, " +
	"and then redrive"))

// treatment is how a suspect runs.
type treatment uint8

const (
	runShared  treatment = iota
	runAlone             // in the whole process
	awaitProof           // its marks suffice for a dead letter, but their processes may be alive, and run copies
	refuseRun            // it becomes a dead letter, unless its claim shows a duplicate
)

// treat decides by the marks that other processes have on a message. limit is for a run alone.
func treat(marks []crashes.Mark) (how treatment, limit time.Duration) {
	alone, deaths, recent := 0, 0, false
	for _, m := range marks {
		if m.Alone {
			alone++
			recent = recent || m.Age < proofLasts
		}
		if m.Alone && m.Age >= crashes.SilentAfter {
			deaths++
		}
	}

	limit = aloneFirst << min(max(0, len(marks)-alone-1), aloneDoublings)
	switch {
	case recent && deaths >= deathLimit:
		return refuseRun, 0
	case recent && alone >= deathLimit:
		return awaitProof, limit
	case len(marks) > 0:
		return runAlone, limit
	}
	return runShared, 0
}

// suspects reports whether a process may have died while it ran the message. A retry after a wait counts, because a
// redelivered message can leave without a run: a call waits for the deadline of its interrupted request.
func (s *Settler) suspects(in *inbound.Delivery, f wire.Facts) bool {
	if s.ledger == nil {
		return false
	}

	origin := in.Origin
	if f.Waits > 0 || in.Arrived().Redelivered || origin != nil && origin.Redelivered {
		return true
	}

	// The ledger watches the instances of every Watermill application, because most subscribers have no redelivery flag.
	// sekaliamqp passes RabbitMQ's flag on, so its first deliveries need no mark. That does not hold for a message that
	// Sekali has published again, as near a delivery limit: the copy has lost the flag.
	firstByFlag := origin != nil && !origin.CameBack()
	// Kafka has no flag either, but a record that was produced after its partition came here has run nowhere else.
	firstByOffset := in.Settlement != nil && in.Settlement.FirstDelivery
	if firstByFlag || firstByOffset {
		return s.ledger.WaryOfCopies()
	}
	return s.ledger.Wary()
}

// subjectOf names a message in the ledger. key may be empty. A redrive, a replay and a dead letter that was requeued
// by other means have a count of their own.
func subjectOf(consumer, key string, m Message) string {
	if key == "" {
		key = m.MessageID()
	}
	return crashes.Subject(m.Body(), consumer, key,
		headerText(m, wire.HeaderRedrive), headerText(m, wire.HeaderReplay), headerText(m, wire.HeaderDiedAt))
}

// suspectRun is one run of a suspect.
type suspectRun struct {
	subject string
	how     treatment
	handled bool // the run got as far as the handler

	// These are for a run alone.
	stopRenewing func()
	share        func()
}

// markRun precedes the run of a suspect. The caller has entered the runLock, and must call unmarkRun.
func (d *Delivery) markRun() {
	found, _ := d.key(d.ctx, d.claim.Consumer, d.message) // the run meets an error again
	s := &suspectRun{subject: subjectOf(d.claim.Consumer, found.Key, d.message)}
	d.suspect = s

	var limit time.Duration
	for end := time.Now().Add(crashes.SilentAfter); ; {
		last := time.Now().After(end)
		s.how, limit = treat(d.ledger.MarkFirst(d.ctx, s.subject)[s.subject])
		if s.how != awaitProof || last || backoff.Sleep(d.ctx, time.Second) != nil {
			break
		}
	}
	if s.how == runShared || s.how == refuseRun {
		return
	}

	alone := d.runs.isolate(d.ctx, limit)
	others, _ := d.ledger.Mark(d.ctx, s.subject, alone)
	if alone {
		d.keepAlone(s, limit)
	}
	if alone && len(others) > 0 {
		claim := inbox.Claim{Consumer: d.claim.Consumer, Key: found.Key}
		d.label(&claim, d.in, d.message)
		d.config.Logger.Info("a message runs alone, because an earlier run of it has not ended, and may have crashed its process",
			identity.LogAttrs(claim, "unfinished_runs", len(others))...)
	}
}

// keepAlone renews the mark of a run alone. At the limit, it changes the mark, and then lets other runs begin.
func (d *Delivery) keepAlone(s *suspectRun, limit time.Duration) {
	ctx, cancel := context.WithCancel(context.Background())
	var renewing sync.WaitGroup
	s.share = sync.OnceFunc(d.runs.share)
	s.stopRenewing = func() { cancel(); renewing.Wait() }

	end, ledger := time.Now().Add(limit), d.ledger
	renewing.Go(func() {
		for backoff.Sleep(ctx, crashes.RenewEvery) == nil {
			alone := time.Now().Before(end)
			if ledger.Mark(ctx, s.subject, alone); !alone && ctx.Err() == nil {
				s.share()
			}
		}
	})
}

// unmarkRun follows each run. Earlier deaths are forgotten only if the message leaves after its handler has returned:
// a pause or a wait proves nothing, and the crash may come with a retry in place.
func (d *Delivery) unmarkRun(next decision) {
	s := d.suspect
	if s == nil {
		return
	}
	if s.share != nil {
		s.stopRenewing()
		defer s.share() // after the mark is gone, because the next run may crash the process
	}

	// A redelivery that waits without a run, as an interrupted call does, cannot crash with its mark. If the crash has also
	// interrupted the relay, an unflagged copy comes first, and would crash each process without leaving a mark.
	if next.action == delay && !s.handled && d.in.Arrived().Redelivered {
		d.ledger.ExpectCopies()
	}

	leaves := next.action == ack || next.action == delay && s.handled && s.how != refuseRun
	if leaves && s.how != runShared && (s.handled || d.position == nil) { // a held message is acknowledged, too
		d.ledger.Clear(s.subject)
	} else {
		d.ledger.Unmark(s.subject)
	}
	if s.share != nil {
		d.ledger.Flush(context.WithoutCancel(d.ctx))
	} else if next.action != ack {
		d.ledger.Flush(d.ctx)
	}
}

// forgetDeaths follows a confirmed dead letter. The marks of a refused message stay, or each of its copies would crash
// as many processes. A redrive loses its marks, because the next redrive of the letter has the same subject.
func (d *Delivery) forgetDeaths() {
	if s := d.suspect; s != nil && s.how != runShared && (s.how != refuseRun || d.facts.Redriven) {
		d.ledger.Clear(s.subject)
		d.ledger.Flush(d.ctx)
	}
}

// enterBatch enters the runLock, and marks the suspects of a batch. It returns nil if the messages must run singly.
func (b *Batcher[M]) enterBatch(batch []*member[M]) (leave func()) {
	s, ctx := b.settler, batch[0].ctx
	if !s.runs.enter(ctx) {
		return nil
	}

	var subjects []string
	for _, w := range batch {
		if w.subject != "" {
			subjects = append(subjects, w.subject)
		}
	}
	if subjects == nil {
		return s.runs.leave
	}

	leave = func() { s.ledger.Unmark(subjects...); s.runs.leave() }
	if len(s.ledger.MarkFirst(ctx, subjects...)) > 0 {
		leave()
		return nil
	}
	return leave
}
