package faults

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// test returns what is wrong, or "". It begins again if a story changed a table that was not compared.
func (b *bench) test() string {
	for {
		b.clean, b.vary = nil, make(nature)
		failure := b.playAll()

		more, err := b.database.findTouched(b.t.Context())
		if err != nil {
			return cmp.Or(failure, err.Error())
		}
		if !more {
			return failure
		}
	}
}

// playAll plays all stories. It returns what is wrong, or "".
func (b *bench) playAll() string {
	var err error
	if b.clean, err = b.run(story{}); err != nil {
		return err.Error()
	}
	if f := b.undisturbed(b.clean); f != nil {
		return f.String()
	}
	second, err := b.run(story{})
	if err != nil {
		return err.Error()
	}
	b.vary.learn(b.clean.state, second.state)
	if f := cmp.Or(b.judge(story{}, second), b.sharedKey(second)); f != nil {
		return f.String()
	}
	if f := b.fails(); f != nil {
		return f.String()
	}
	if f := b.refuses(second); f != nil {
		return f.String()
	}

	covered := &coverage{last: make(map[origin]int)}
	for {
		r, f := b.play(story{covered: covered, fate: loseRequest, again: true})
		if f != "" {
			return f
		}
		if r.cut == nil { // no request is left
			return b.copies()
		}
		if _, f := b.play(story{cutAt: r.cut.point, fate: loseAnswer, again: true}); f != "" {
			return f
		}
		covered.add(r.cut.point)
	}
}

// fails tests that nothing stays of a message whose commit failed.
func (b *bench) fails() *finding {
	s := story{fate: loseRequest, fails: true}
	r, f := b.runToFault(s)
	if f != nil {
		return f
	}
	if r.err == nil { // the ledger of calls does not give up
		return nil
	}
	delete(r.state, messages)                      // no one sends them
	changes := nature{}.compare(r.before, r.state) // exactly: not even a time may change
	if len(changes) == 0 {
		return nil
	}
	f = b.blame(r, changes)
	if f == nil {
		f = &finding{headline: "Something stays of a message that failed.", advice: "Does the table have transactions? Is it a trigger that writes elsewhere?"}
	}
	f.story, f.cut, f.changes = &s, r.cut, changes
	return f
}

// refuses tests that the handler does not ignore the error of a statement. PostgreSQL then refuses to go on
// with the transaction, but after a violated constraint, other databases commit the rest.
func (b *bench) refuses(undisturbed *result) *finding {
	if !b.database.goesOn {
		return nil
	}
	for _, q := range undisturbed.requests {
		if !q.claimed || q.site.file == "" || !q.writes("") && !reads.MatchString(q.statement) {
			continue
		}
		s := story{cutAt: q.point, fate: refuse, fails: true}
		r, f := b.runToFault(s)
		if f != nil {
			return f
		}
		f = b.manners(r)
		retriedAlone := b.batch && b.service
		if f == nil && r.err == nil && b.wire.lost() != nil && !retriedAlone { // it went on without the result of a query
			if r, f = b.confirm(s, r); f != nil && f.story != nil {
				f.headline, f.statement = q.site.String()+" ignores the error of a statement.", q.statement
				f.advice = "The handler went on without the result. Return every error but sql.ErrNoRows."
			}
		}
		if f != nil {
			f.story, f.cut = &s, r.cut
			return f
		}
	}
	return nil
}

// copies tests what happens without any fault of a connection to the database.
func (b *bench) copies() string {
	stories := []story{{copies: 2, again: true}}
	if b.calls != nil {
		stories = append(stories, story{silent: true, again: true})
	}
	for _, s := range stories {
		if _, f := b.play(s); f != "" {
			return f
		}
	}
	return ""
}

// play runs a story and judges it.
func (b *bench) play(s story) (*result, string) {
	r, err := b.run(s)
	if err != nil {
		return r, err.Error()
	}
	if b.judge(s, r) != nil && b.subject.restartAlways() { // the instances may remember earlier stories
		return b.play(s)
	}

	r, f := b.confirm(s, r)
	if f == nil {
		return r, ""
	}
	return r, f.String()
}

// chanceRuns is enough undisturbed runs to see both sides of a coin that a handler tosses.
const chanceRuns = 12

// confirm judges a run, and rules out that a column differs only because the clock went on, or by chance. A
// difference within a varying column must show in three runs.
func (b *bench) confirm(s story, r *result) (*result, *finding) {
	for round := 1; ; round++ {
		f := b.judge(s, r)
		for runs := 0; f != nil && (runs < 3 || f.unexplained && round == 1 && runs < chanceRuns); runs++ {
			now, err := b.run(story{})
			if err != nil {
				return r, &finding{headline: err.Error()}
			}
			b.vary.learn(b.clean.state, now.state)
			f = b.judge(s, r)
		}
		if f == nil || round == 3 || !f.onlyInVarying() {
			return r, f
		}

		again, err := b.run(s)
		if err != nil {
			return r, &finding{headline: err.Error()}
		}
		r = again
	}
}

// undisturbed judges the first run.
func (b *bench) undisturbed(r *result) *finding {
	if f := b.manners(r); f != nil {
		return f
	}
	for _, q := range r.requests {
		if q.err != nil && !q.claimed && q.site.file != "" && q.writes("") && !b.producer {
			return b.outside(q, "", fmt.Sprintf("It failed already in an undisturbed run, probably because it waits for a lock that the message's transaction has: %v.", q.err))
		}
	}
	if at := r.refused.Load(); at != nil && r.err != nil && b.hosted && b.calls == nil {
		return &finding{
			headline: at.withCaller() + " uses a context without the message's transaction: " + r.err.Error(),
			advice:   "Pass msg.Context(), or the ctx of a CQRS handler, to each repository and bus, and to SetContext before Publish.",
		}
	}
	if r.err != nil {
		f := &finding{headline: "The handler fails in an undisturbed run: " + r.err.Error(), advice: "The test needs a handler that succeeds. Does the seed have everything that it needs?"}
		if r.failed != nil {
			f.headline, f.statement = r.failed.site.String()+": "+f.headline, r.failed.statement
		}
		return f
	}
	effects := len(slices.Concat(r.effects...))
	if b.calls != nil && effects == 0 && (!b.service || len(b.effects) == 0) {
		return &finding{headline: "No Counter has seen a call in an undisturbed run, so there is nothing to test.", advice: "Let your fake of the other service count the calls, with the key that it gets: booked.Add(key). Pass &booked to " + b.say("OnceCall.", "servicetest.New.")}
	}
	if !b.service && len(b.vary.compare(b.database.seed, r.state)) == 0 && effects == 0 {
		return &finding{headline: "The handler changed nothing in an undisturbed run, so there is nothing to test.", advice: "Does the seed have the rows that the message is about? If the handler has effects only outside of the database, count them with a Counter.\nIf it collects messages in memory and writes them later, a crash loses them: write each message at once. If it returns inbox.Skip, its writes are undone."}
	}
	return nil
}

// manners finds mistakes that need no comparison.
func (b *bench) manners(r *result) *finding {
	for _, q := range r.requests {
		if q.late {
			return &finding{headline: q.site.withCaller() + " uses the message's transaction on a goroutine, after the handler has returned.", statement: q.statement, advice: "This statement is lost. Wait for the goroutine before the handler returns, or do without one."}
		}
		if q.claimed && q.site.file != "" && (q.statement == commit || q.statement == rollback) {
			return &finding{headline: q.site.String() + " ends the message's transaction with a " + q.statement + ".", advice: "Remove it: the inbox commits when the handler returns nil, and rolls back when it returns an error. To undo a part of the work, use a savepoint."}
		}
	}
	switch {
	case r.acked != nil:
		at := "The handler"
		if r.acked.file != "" {
			at = r.acked.String()
		}
		return &finding{headline: at + " acknowledges the message itself.", advice: "If the commit fails afterwards, the message is lost. Remove the call of Ack, Nack or Reject: the message is acknowledged after the commit."}
	case errors.Is(r.err, inbox.ErrSplit):
		return &finding{headline: "The handler ends the message's transaction.", advice: "Remove the statement: the inbox commits when the handler returns nil, and rolls back when it returns an error."}
	case r.ignored != nil:
		return &finding{headline: r.ignored.site.String() + " ignores the error of a statement.", statement: r.ignored.statement, advice: "The handler returned nil although this statement failed. Return the error: then nothing is committed, and the message is delivered again."}
	case r.skipped != nil:
		return &finding{
			headline:  r.skipped.site.String() + " fails, and the handler returns inbox.Skip.",
			statement: r.skipped.statement,
			advice:    "A failed query does not mean that the row is missing. Skip only on ErrNoRows, and return other errors.",
		}
	}
	return r.sharedID
}

// judge compares a run with the undisturbed one.
func (b *bench) judge(s story, r *result) *finding {
	f := b.manners(r)
	changes := b.vary.compare(b.clean.state, r.state)
	if f == nil && r.err != nil {
		switch f = b.blame(r, changes); {
		case f != nil:
		case inbox.ClassOf(r.err) == driver.Permanent:
			f = &finding{headline: "The message becomes a dead letter after a lost connection: " + r.err.Error(), advice: "Use inbox.Permanent only for errors that no retry can help."}
		default:
			f = &finding{headline: "The message never succeeds after that: " + r.err.Error()}
		}
	}
	for i := 0; f == nil && i < len(r.effects); i++ {
		if want, got := b.clean.effects[i], r.effects[i]; len(got) > len(want) && !b.mayRepeat() || len(got) < len(want) && !r.uncertain {
			f = b.again(want, got)
		}
	}
	if f == nil {
		f = b.lostAnswer(r)
	}
	if f == nil && len(changes) > 0 && b.producer {
		f = retried(r, changes)
	}
	if f == nil && len(changes) > 0 {
		if f = b.blame(r, changes); f == nil {
			f = b.remembers(s)
			f.unexplained = true
		}
	}
	if f != nil {
		f.story, f.cut, f.changes = &s, r.cut, changes
	}
	return f
}

// remembers is the finding if only something in memory explains the changes.
func (b *bench) remembers(s story) *finding {
	if s == (story{}) {
		return &finding{headline: "The handler does not write the same with the same message and the same tables.", advice: "It uses a value that lives longer than the handler, for example a variable of the package. Let the handler read it from the database."}
	}
	f := &finding{headline: "The handler does not write the same when it runs again.", advice: "No statement outside of the message's transaction explains it. So the handler uses a value that does not come from the message or the database: a counter, a cache or a list in memory, or the number of the attempt. Read it from the database. If a query takes any row with LIMIT, give it an ORDER BY."}
	if b.batch {
		f.advice = "After a failure, the messages come alone or in another batch. What a message writes must not depend on the others: no row for each batch, no value from the first message for all, and no total in memory."
	}
	return f
}

// blame finds the statement outside of the message's transaction that explains the changes.
func (b *bench) blame(r *result, changes []change) *finding {
	if b.producer { // it begins its transactions itself
		return nil
	}

	others := slices.DeleteFunc(slices.Clone(r.requests), func(q *request) bool { return q.claimed || q.site.file == "" })
	for _, c := range changes {
		for _, q := range others {
			if q.writes(c.table) {
				return b.outside(q, c.table, "")
			}
		}
	}
	for _, q := range others { // a trigger may have written to the table
		if q.writes("") {
			return b.outside(q, "", "")
		}
	}
	for _, q := range others {
		if q.cut {
			return &finding{headline: q.site.String() + " ignores the error of a statement.", statement: q.statement, advice: "The handler went on without the result. Return the error. After a loop over rows, that is rows.Err()."}
		}
	}
	for _, q := range others { // SELECT can call a function that writes
		if strings.Contains(q.statement, "(") && len(changes) > 0 && len(changes[0].more) > 0 {
			return b.outside(q, "", "Does it call a function that writes?")
		}
	}
	return nil
}

// outside is the finding for a write outside of the message's transaction.
func (b *bench) outside(q *request, table, more string) *finding {
	what := "writes"
	if table != "" {
		what += " to " + table
	}
	f := &finding{headline: q.site.withCaller() + " " + what + " outside of the message's transaction.", statement: q.statement}
	if q.site.goroutine {
		f.headline += " It is on a goroutine."
	}
	f.advice = "The write stays if something fails afterwards, and happens again with the next delivery. " + b.say(
		"Write through the transaction of the message: tx, err := inbox.Tx(ctx), or pgxinbox.Tx(ctx) with pgx.",
		"Build the repository on app.DB(), and pass it the context of the handler.")
	if b.calls != nil && !b.givesUp {
		f.advice = "It happens again if the call is repeated. A handler of calls has no transaction. Let it return the answer as a message, and write in the handler of that message."
	}
	if more != "" {
		f.advice = more + "\n" + f.advice
	}
	return f
}

// again is the finding for effects that a Counter has seen too often, or too rarely.
func (b *bench) again(want, got []effect) *finding {
	all := got
	if len(all) == 0 {
		all = want
	}
	last := all[len(all)-1]
	instead := "Publish a message instead, and make the call in service.HandleCall, which gives it a key."
	if b.hosted {
		instead = "Publish through app.Publisher. Make a call in a handler of its own, with a Call in Config.Handlers, which gives it a key."
	}
	f := &finding{headline: fmt.Sprintf("%s has %d effects outside of the database instead of %d.", last.withCaller(), len(got), len(want)), advice: "What a handler does outside of the database happens again with the next delivery. " + b.say(
		"Send messages with an outbox. Give another service a key by which it recognises the repetition: claim, _ := inbox.Current(ctx), then claim.Key.",
		instead)}
	if b.calls != nil && !b.givesUp {
		f.advice = "The call was repeated, and the other service could not know that. Send it calls.Key(ctx), or use calls.Transport, and set Config.Header to the header that the service reads. Return calls.NotMade only if the request has certainly not taken effect: after a timeout, that is not known. If there is a Find, it must find each request by its key: set FindAfter if its search lags."
	}
	if len(got) > len(want) && last.key == "" {
		f.advice += "\nThe call had no key."
	}
	if b.mayRepeat() {
		f.advice = "A call with MayRepeat must happen at least once. Return the error of everything that keeps it from being made."
	}
	first := all[slices.IndexFunc(all, func(e effect) bool { return e.site == last.site })]
	if len(got) > len(want) && first.key != last.key {
		f.advice += fmt.Sprintf("\nThe key was not the same each time: first %q, then %q.", first.key, last.key)
	}
	return f
}

// say chooses the words for a user of Once, or of package service.
func (b *bench) say(once, service string) string {
	if b.service {
		return service
	}
	return once
}
