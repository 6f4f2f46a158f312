package cli

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// actionPlaces returns PostgreSQL, and with the tag "long" all databases. Each new database has all tables.
func actionPlaces() (all []place) {
	for _, p := range testkit.Size(places[1:2], places) {
		p.dsn = func(t *testing.T) string { return p.migrated(t, "inbox", "dlq", "outbox", "calls", "order", "queues") }
		all = append(all, p)
	}

	return all
}

// trial is one use of an action, in a database of its own.
type trial struct {
	operatorAction

	t    *testing.T
	shop *shop
	// before is the state, and logged the number of the action's entries in the audit log, after prepare.
	before string
	logged int
}

func newTrial(t *testing.T, p place, a operatorAction) *trial {
	s := &shop{t: t, place: p, dsn: p.dsn(t)}
	s.caller = caller{t: t, env: []string{"SEKALI_INBOX=stock=" + s.dsn, "SEKALI_WHO=ada"}}
	box, err := s.connect().Inbox(t.Context(), s.db, silent)
	testkit.Must(t, err)
	s.box = box
	a.prepare(s)

	tr := &trial{operatorAction: a, t: t, shop: s, before: a.state(s)}
	tr.logged = tr.auditEntries()
	if tr.before == a.done {
		t.Fatalf("the state is %q before the action, too", a.done)
	}

	return tr
}

// outcome is what the operator is told.
type outcome struct {
	succeeded bool
	text      string
}

// typist answers each question with yes.
type typist struct {
	beforeFirst func()
	asked       bool
}

func (ty *typist) Read(p []byte) (int, error) {
	if !ty.asked && ty.beforeFirst != nil {
		ty.beforeFirst()
	}
	ty.asked = true

	return copy(p, "y\n"), nil
}

// run runs the command at a terminal.
func (tr *trial) run(c caller, meddle func()) outcome {
	answers := &typist{beforeFirst: meddle}
	c.asks = true
	c.typist = answers
	r := c.call(append(strings.Fields(tr.command), "--why", "a test")...)

	if answers.asked && tr.meddle == nil {
		tr.t.Errorf("the command asks, so its row needs a colleague who changes what it has shown:\n%s", r.both)
	}
	if !answers.asked && meddle != nil {
		tr.t.Errorf("the command has not asked:\n%s", r.both)
	}

	return outcome{succeeded: r.exit == tr.exit, text: strings.Join(strings.Fields(r.both), " ")}
}

// logIn starts a console.
func logIn(c caller) visitor {
	v, link := c.console()
	v.open(strings.TrimPrefix(link, v.base))

	return v
}

// fill loads the page of the action, and returns its form.
func (tr *trial) fill(v visitor) (form string) {
	form = v.form(tr.page, tr.button, tr.typed)
	route, _, _ := strings.Cut(tr.name, ":")
	if !strings.HasPrefix("POST "+form, route+" ") {
		tr.t.Fatalf("the button sends %q", form)
	}

	return form
}

func (tr *trial) post(v visitor, form string) outcome {
	status, _, page := v.open(form)
	_, content, _ := strings.Cut(page, "<main>")

	return outcome{succeeded: status == http.StatusOK, text: html.UnescapeString(content)}
}

func (tr *trial) settled() string {
	if tr.settle != nil {
		tr.settle(tr.shop)
	}

	return tr.state(tr.shop)
}

func (tr *trial) auditEntries() int {
	where := fmt.Sprintf(" WHERE action = '%s'", tr.audit)

	return testkit.Count(tr.t, tr.shop.db, "SELECT count(*) FROM sekali_actions"+where) +
		testkit.Count(tr.t, tr.shop.db, "SELECT count(*) FROM sekali_letter_actions"+where)
}

func (tr *trial) wantSuccess(o outcome) {
	tr.t.Helper()
	if !o.succeeded || !strings.Contains(o.text, tr.says) {
		tr.t.Errorf("success is %t, want it with %q:\n%s", o.succeeded, tr.says, o.text)
	}
	if tr.page != "" && tr.audit != "" && !strings.Contains(o.text, resultNotice) {
		tr.t.Errorf("the page lacks the result:\n%s", o.text)
	}
}

// wantDoneOnce checks the state and the audit log after two submissions.
func (tr *trial) wantDoneOnce(last outcome) {
	tr.t.Helper()
	if state := tr.settled(); state != tr.done {
		tr.t.Errorf("the state is %q, want %q:\n%s", state, tr.done, last.text)
	}

	added := tr.auditEntries() - tr.logged
	most := tr.entries
	if tr.rerunIsLogged {
		most *= 2
	}
	if added < tr.entries || added > most {
		tr.t.Errorf("the audit log has %d entries %q, want %d:\n%s", added, tr.audit, tr.entries, last.text)
	}
}

// twice runs a command two times. It sends a form to two consoles at once, and then again.
func (tr *trial) twice() {
	if tr.page == "" {
		tr.wantSuccess(tr.run(tr.shop.caller, nil))
		tr.settled()
		again := tr.run(tr.shop.caller, nil)
		if tr.says != "" && strings.Contains(again.text, tr.says) && !tr.migrates {
			tr.t.Errorf("the repeat says %q, too:\n%s", tr.says, again.text)
		}
		tr.wantDoneOnce(again)
		return
	}

	consoles := []visitor{logIn(tr.shop.caller), logIn(tr.shop.caller)}
	form := tr.fill(consoles[0])
	var clicks sync.WaitGroup
	for _, v := range consoles {
		clicks.Go(func() { tr.wantSuccess(tr.post(v, form)) })
	}
	clicks.Wait()
	tr.settled()

	again := tr.post(consoles[0], form)
	tr.wantSuccess(again)
	tr.wantDoneOnce(again)
}

func (tr *trial) changedMeanwhile() {
	var o outcome
	if tr.page == "" {
		o = tr.run(tr.shop.caller, func() { tr.meddle(tr.shop) })
	} else {
		v := logIn(tr.shop.caller)
		form := tr.fill(v)
		tr.meddle(tr.shop)
		o = tr.post(v, form)
	}

	if state := tr.settled(); state != tr.meddled {
		tr.t.Errorf("the state is %q, want %q:\n%s", state, tr.meddled, o.text)
	}
	if o.succeeded != (tr.notices == "") || !strings.Contains(o.text, tr.notices) {
		tr.t.Errorf("success is %t, and the operator should learn %q:\n%s", o.succeeded, tr.notices, o.text)
	}
}

// interruptEachWrite kills the action before and after each of its commits, until it has no further one.
func interruptEachWrite(t *testing.T, p place, a operatorAction) {
	for commit := 1; ; commit++ {
		for _, moment := range []string{"before", "after"} {
			var wasCut bool
			t.Run(fmt.Sprintf("killed %s commit %d", moment, commit), func(t *testing.T) {
				wasCut = newTrial(t, p, a).interrupted(cut{commit: commit, before: moment == "before", crash: true})
				if !wasCut && commit == 1 {
					t.Error("the action has committed nothing")
				}
			})
			if !wasCut {
				return
			}
		}
	}
}

var saysNothingHappened = regexp.MustCompile(`(?i)nothing was (done|changed|sent|erased|deleted)`)

// interrupted submits the action through a proxy that ends it, and then repeats it.
func (tr *trial) interrupted(at cut) (wasCut bool) {
	proxy := newCommitCutter(tr.t, tr.shop.dsn)
	doomed := tr.shop.caller
	doomed.env = slices.Clone(doomed.env)
	doomed.env[0] = "SEKALI_INBOX=stock=" + proxy.dsn

	var first outcome
	var form string
	tr.t.Run("first", func(t *testing.T) { // its end stops the console
		doomed.t = t
		if tr.page == "" {
			proxy.arm(at)
			first = tr.run(doomed, nil)
			return
		}

		v := logIn(doomed)
		form = tr.fill(v)
		proxy.arm(at)
		first = tr.post(v, form)
		if first.succeeded && tr.settle != nil {
			testkit.Until(t, "the cut or the end of the action", func() bool {
				return proxy.hasCut() || tr.state(tr.shop) == tr.done
			})
		}
	})
	if !proxy.hasCut() {
		return false
	}

	state := tr.state(tr.shop)
	if first.succeeded && tr.settle == nil && state != tr.done {
		tr.t.Errorf("a success is reported, but the state is %q:\n%s", state, first.text)
	}
	if saysNothingHappened.MatchString(first.text) && state != tr.before {
		tr.t.Errorf("the operator is told that nothing happened, but the state is %q:\n%s", state, first.text)
	}

	if tr.afterCrash != nil {
		tr.afterCrash(tr.shop)
	}
	if tr.page == "" {
		tr.wantDoneOnce(tr.run(tr.shop.caller, nil))
		return true
	}
	again := tr.post(logIn(tr.shop.caller), form)
	tr.wantSuccess(again)
	tr.wantDoneOnce(again)

	return true
}

// rows returns the result of a query, as in "1 waiting, 2 parked". It serves as the state of an action.
func (s *shop) rows(query string) string {
	s.t.Helper()
	rows, err := s.db.QueryContext(s.t.Context(), query)
	testkit.Must(s.t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	testkit.Must(s.t, err)

	var lines []string
	for rows.Next() {
		values := make([]string, len(columns))
		into := make([]any, len(columns))
		for i := range values {
			into[i] = &values[i]
		}
		testkit.Must(s.t, rows.Scan(into...))
		lines = append(lines, strings.Join(values, " "))
	}
	testkit.Must(s.t, rows.Err())

	return strings.Join(lines, ", ")
}

// stateOf returns an operatorAction.state that is the result of a query.
func stateOf(query string) func(*shop) string {
	return func(s *shop) string { return s.rows(query) }
}

// colleagueRuns returns an operatorAction.meddle in which another operator runs commands.
func colleagueRuns(commands ...string) func(*shop) {
	return func(s *shop) {
		for _, command := range commands {
			s.call(append(strings.Fields(command), "--why", "a colleague", "--yes")...).wants(exitDone)
		}
	}
}
