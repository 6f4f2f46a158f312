package waiting_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestLists(t *testing.T) {
	each(t, retriesAreFoundByWhatOperatorsKnow, retriesSayWhyTheyWait, timersAreFoundByWhatOperatorsKnow,
		secretsAreNeitherShownNorSearched, aSearchSaysWhereItHasStopped, ownersSeeTheirOwnTimers)
}

func retriesAreFoundByWhatOperatorsKnow(s *shop) {
	s.put(3*time.Hour, failed("a1", "ada"))
	s.putBehind(row("a2", "ada"), row("a3", "ada"))
	s.put(time.Hour, failed("b1", "bob"))
	s.putBehind(row("b2", "bob"))
	s.put(4*time.Hour, failed("a0", queued.RedriveLane("ada")))
	s.delay(2*time.Hour, "o1")
	s.schedule(time.Minute, "timer")
	s.must(queued.NewQueue(s.db, "artemis", "mail").Put(s.Context(), 5*time.Hour, failed("m1", "")))
	s.must(queued.NewQueue(s.db, "kafka", "orders.dlq").Put(s.Context(), 0, failed("dead", "")))

	for _, c := range []struct {
		query waiting.RetryQuery
		want  string
	}{
		{waiting.RetryQuery{}, "b1 o1 a1 a0 m1 a2 a3 b2"},
		{waiting.RetryQuery{Consumer: "stock"}, "b1 o1 a1 a0 a2 a3 b2"},
		{waiting.RetryQuery{Consumer: "stock", Queue: "mail"}, ""},
		{waiting.RetryQuery{Queue: "/artemis/mail"}, "m1"},
		{waiting.RetryQuery{Queue: "/kafka/mail"}, ""},
		{waiting.RetryQuery{Queue: "orders.dlq"}, ""},
		{waiting.RetryQuery{Lane: "ada"}, "a1 a0 a2 a3"},
		{waiting.RetryQuery{Lane: "ada", Query: waiting.Query{Key: "a3"}}, "a3"},
		{waiting.RetryQuery{Lane: "' OR ''='?", Queue: "'?\x00"}, ""},
		{waiting.RetryQuery{Query: waiting.Query{Key: "a"}}, ""},
		{waiting.RetryQuery{Query: waiting.Query{Key: "o1"}}, "o1"},
		{waiting.RetryQuery{Query: waiting.Query{Key: "uuid-b2"}}, "b2"},
		{waiting.RetryQuery{Query: waiting.Query{Text: "BODY OF B"}}, "b1 b2"},
		{waiting.RetryQuery{Query: waiting.Query{Text: "is closed"}}, "b1 o1 a1 a0 m1"},
	} {
		for _, c.query.Limit = range []int{1, 3, 0} {
			s.wantRetries(c.query, c.want)
		}
	}

	_, err := waiting.ListRetries(s.Context(), s.system, waiting.RetryQuery{Query: waiting.Query{After: "7"}})
	if !errors.Is(err, waiting.ErrPosition) {
		s.Errorf("got %v, want ErrPosition", err)
	}
}

func retriesSayWhyTheyWait(s *shop) {
	const behind = 120
	s.put(time.Hour, failed("front", "ada"))
	var later []queued.Row
	for n := range behind {
		later = append(later, row(fmt.Sprint("later-", n), "ada"))
	}
	s.putBehind(later...)

	r := s.retry("front")
	if r.State != waiting.Scheduled || r.Attempts != 2 || r.Error != "the warehouse is closed" || r.Consumer != "stock" ||
		r.Due.Sub(r.Stored).Round(time.Minute) != time.Hour || r.Blocks != 100 || !r.BlocksMore || r.Body != nil {
		s.Errorf("the list has %+v", r)
	}

	r, err := waiting.OpenRetry(s.Context(), s.system, r.Ref, waiting.Detail{BodyBytes: 4})
	if err != nil || r.Blocks != behind || r.BlocksMore || string(r.Body) != "body" || r.Size != int64(len("body of front")) {
		s.Errorf("opened %+v, %v", r, err)
	}

	last := s.retry("later-119")
	if last.State != waiting.Behind || last.Front == nil || last.Front.Ref != r.Ref || !last.Due.IsZero() || last.Blocks != 0 {
		s.Errorf("the list has %+v", last)
	}
	testkit.Says(s, last.Why(), "behind an earlier message")
}

func timersAreFoundByWhatOperatorsKnow(s *shop) {
	s.schedule(3*time.Hour, "pay-1")
	s.schedule(time.Hour, "pay-12")
	s.must(s.outbox.In(s.pool).PublishAt(time.Now().Add(2*time.Hour), "", "reminded", event("unnamed")))
	s.exec("UPDATE sekali_outbox_later SET metadata = ? WHERE name = ?", wire.HeaderCauseKey+"=order-1", "pay-1")

	for range 2 { // retries among the timers change which index is used
		s.wantTimers(waiting.TimerQuery{Query: waiting.Query{Limit: 1}}, "pay-12 unnamed pay-1")
		s.wantTimers(waiting.TimerQuery{Name: "pay-1"}, "pay-1")
		s.wantTimers(waiting.TimerQuery{Name: "\xff\x00'"}, "")
		s.wantTimers(waiting.TimerQuery{Name: outboxrow.RetryName}, "")
		s.wantTimers(waiting.TimerQuery{Topic: "reminded"}, "unnamed")
		s.wantTimers(waiting.TimerQuery{Query: waiting.Query{Key: "order-1"}}, "pay-1")
		s.wantTimers(waiting.TimerQuery{Query: waiting.Query{Text: "PAY-1"}}, "pay-12 pay-1")
		s.delay(time.Minute, "retry")
	}
}

func secretsAreNeitherShownNorSearched(s *shop) {
	r := failed("a1", "")
	r.Message.Metadata["authorization"] = "hunter2"
	r.Message.Metadata[wire.HeaderLastError] = "dial postgres://shop:hunter2@db/shop"
	r.Message.Payload = []byte(strings.Repeat("x", waiting.SearchedBody) + "hunter2")
	s.put(time.Hour, r)

	page, err := waiting.ListRetries(s.Context(), s.system, waiting.RetryQuery{Query: waiting.Query{Text: "hunter"}})
	if err != nil || len(page.Items) != 0 || page.Truncated != 1 {
		s.Errorf("the search returns %+v, %v, want only a truncated body", page, err)
	}

	for _, show := range []bool{false, true} {
		opened, err := waiting.OpenRetry(s.Context(), s.system, s.retry("a1").Ref, waiting.Detail{ShowSecrets: show})
		s.must(err)
		if text := fmt.Sprint(opened.Error, opened.Metadata); strings.Contains(text, "hunter2") != show {
			s.Errorf("with ShowSecrets %v, it shows %s", show, text)
		}
	}
}

// Both kinds have too many rows to be read by their names, and all rows have the same due time.
func aSearchSaysWhereItHasStopped(s *shop) {
	const rows = 1100
	due := time.Now().Add(time.Hour)
	var msgs []*message.Message
	for n := range 2 * rows {
		msgs = append(msgs, event(fmt.Sprint("e", n)))
	}
	s.must(s.outbox.In(s.pool).PublishAt(due, "same", "expired", msgs[:rows]...))
	s.must(s.outbox.In(s.pool).PublishAt(due, "other", "expired", msgs[rows:]...))
	s.exec("UPDATE sekali_outbox_later SET name = ? WHERE name = ?", outboxrow.RetryName, "other")

	hurried := waiting.Query{Key: "e1099", Budget: 1, Limit: 200}
	page, err := waiting.ListTimers(s.Context(), s.system, waiting.TimerQuery{Query: hurried})
	if err != nil || !page.Partial || page.Next == "" || len(page.Items) != 0 {
		s.Errorf("the first page is %+v, %v, want a partial one", page, err)
	}
	s.wantTimers(waiting.TimerQuery{Query: hurried, Name: "same"}, "e1099")

	hurried.Key = ""
	timers := s.timers(waiting.TimerQuery{Query: hurried})
	retries := s.retries(waiting.RetryQuery{Query: hurried})
	if len(timers) != rows || len(retries) != rows {
		s.Errorf("listed %d timers and %d retries, want %d of each", len(timers), len(retries), rows)
	}
}

func ownersSeeTheirOwnTimers(s *shop) {
	billing := s.with(outbox.Config{Owner: "billing"})
	shipping := s.with(outbox.Config{Owner: "shipping"})
	s.schedule(time.Hour, "unowned")
	billing.schedule(2*time.Hour, "bill")
	foreign := shipping.schedule(3*time.Hour, "ship")

	s.wantTimers(waiting.TimerQuery{}, "unowned bill ship")
	billing.wantTimers(waiting.TimerQuery{}, "unowned bill")
	_, err := waiting.CancelTimer(s.Context(), billing.system, foreign, note)
	s.wantRefusal(err, "no longer waits")

	res, err := waiting.RunTimer(s.Context(), s.system, foreign, note)
	if err != nil || res.Before.Owner != "shipping" {
		s.Errorf("got %+v, %v", res, err)
	}
	if sent := shipping.relayDuring(func() {}, 2); len(sent) != 1 || len(sent["ship"]) != 1 {
		s.Errorf("the owner's relay has sent %v", sent)
	}
}

func TestPagesMergeSeveralDatabases(t *testing.T) {
	t.Parallel()
	stock := newShop(t, "sqlite")
	mail := newShop(t, "sqlite")
	due := time.Now().Add(time.Hour)
	for _, s := range []*shop{stock, mail} { // the rows of both have the same times and IDs
		for n := range 3 {
			s.must(s.outbox.In(s.pool).PublishAt(due, "pay", "expired", event(fmt.Sprint(n))))
		}
	}

	stock.system = &system.System{}
	stock.system.AddDatabase(stock.stores("stock"))
	stock.system.AddDatabase(mail.stores("mail"))
	stock.system.AddDatabase(mail.stores("mail-again"))
	for limit := range 7 {
		var refs []string
		for _, timer := range stock.timers(waiting.TimerQuery{Query: waiting.Query{Limit: limit}}) {
			refs = append(refs, timer.Ref.String())
		}
		if want := strings.Fields("mail:1 stock:1 mail:2 stock:2 mail:3 stock:3"); !slices.Equal(refs, want) {
			t.Errorf("pages of %d have %q, want %q", limit, refs, want)
		}
	}

	_, err := waiting.CancelTimer(t.Context(), stock.system, waiting.Ref{ID: 1}, note)
	stock.wantRefusal(err, "several databases", "stock:1")

	stock.must(mail.pool.Close())
	page, err := waiting.ListTimers(t.Context(), stock.system, waiting.TimerQuery{})
	if err != nil || len(page.Items) != 3 || len(page.Unread) != 1 {
		t.Errorf("without one database, the page is %+v, %v", page, err)
	}
}
