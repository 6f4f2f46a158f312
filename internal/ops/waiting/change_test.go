package waiting_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestChanges(t *testing.T) {
	each(t, aRetryRunsNowButPassesNothing, earlyMessagesDoNotKeepTheirOldTimes, onlyTimersAreCancelled,
		aRecoveryHoldsWhatOperatorsRun, nothingChangesWithoutItsAuditEntry)
}

func (s *shop) take(holder string) (keys []string) {
	pages, err := queued.Holder{Queue: s.queue, Name: holder}.Exchange(s.Context(), nil, queued.Demand{Pages: 100})
	s.must(err)
	for _, p := range pages {
		keys = append(keys, p.Message.UUID)
	}

	return keys
}

func (s *shop) runRetry(key string) (waiting.Result[waiting.Retry], error) {
	return waiting.RunRetry(s.Context(), s.system, s.retry(key).Ref, note)
}

func aRetryRunsNowButPassesNothing(s *shop) {
	eta := failed("eta", "")
	eta.Message.Metadata[wire.HeaderLastError] = "the Celery task is not due before noon"
	s.put(time.Hour, failed("a1", "ada"), failed("second front", "ada"), failed("b1", "bob"), eta)
	s.putBehind(row("a2", "ada"))

	for key, why := range map[string]string{"a2": "must not pass", "second front": "must not pass", "eta": "has not failed"} {
		_, err := s.runRetry(key)
		s.wantRefusal(err, why)
	}
	for _, changes := range []bool{true, false} {
		if res, err := s.runRetry("a1"); err != nil || res.Changed != changes || res.Audited != changes {
			s.Errorf("got %+v, %v, want Changed %v", res, err, changes)
		}
	}
	if taken := fmt.Sprint(s.take("instance")); taken != "[uuid-a1]" {
		s.Errorf("the service takes %s", taken)
	}

	s.wantActions(1)
	if s.count("sekali_actions WHERE action = 'retry run' AND consumer = 'stock' AND message_key = 'a1' AND who = 'ada'") != 1 {
		s.Error("the audit log does not name the retry")
	}
}

func earlyMessagesDoNotKeepTheirOldTimes(s *shop) {
	s = s.with(outbox.Config{KeepSent: time.Hour})
	s.delay(time.Hour, "retry")
	s.schedule(time.Hour, "later")
	_, err := waiting.RunTimer(s.Context(), s.system, s.schedule(24*time.Hour, "timer"), note)
	s.must(err)
	_, err = s.runRetry("retry")
	s.must(err)

	sent := s.relayDuring(func() {}, 1)
	if len(sent["timer"]) != 1 || len(sent["retry"]) != 1 {
		s.Fatalf("the relay has sent %v", sent)
	}
	first, ok := wire.ParseFirstTime(sent["timer"][0].Metadata[wire.HeaderFirstTime])
	if !ok || first.After(time.Now().Add(time.Hour)) {
		s.Errorf("the timer says that no copy was delivered before %s, which would mislead a recovery", first)
	}
	if text := sent["retry"][0].Metadata[wire.HeaderNotBefore]; text != "" {
		s.Errorf("the consumer would postpone the retry until %s", text)
	}
}

func onlyTimersAreCancelled(s *shop) {
	s.delay(time.Hour, "retry")
	for _, inOutbox := range []bool{false, true} {
		_, err := waiting.CancelTimer(s.Context(), s.system, waiting.Ref{ID: s.retry("retry").Ref.ID, InOutbox: inOutbox}, note)
		s.wantRefusal(err, "no such timer")
	}

	numbered := s.schedule(time.Hour, "numbered")
	s.exec("UPDATE sekali_outbox_later SET metadata = ? WHERE id = ?", wire.HeaderGroup+"=ada&"+wire.HeaderNumber+"=3", numbered.ID)
	_, err := waiting.CancelTimer(s.Context(), s.system, numbered, note)
	s.wantRefusal(err, "ordered group")

	twin := s.schedule(time.Hour, "pay\x1b")
	s.schedule(2*time.Hour, "pay\x1b")
	_, err = waiting.CancelTimer(s.Context(), s.system, twin, inbox.Note{Who: "ada"})
	s.wantRefusal(err, "why")
	_, err = waiting.CancelTimer(s.Context(), s.system, twin, note)
	s.must(err)

	if n := s.count("sekali_outbox_later"); n != 3 {
		s.Errorf("%d rows are left, want all but one", n)
	}
	s.wantActions(1)
}

func aRecoveryHoldsWhatOperatorsRun(s *shop) {
	replayed := failed("replayed", "")
	replayed.Message.Metadata[wire.HeaderReplay] = "1"
	s.put(time.Hour, failed("live", ""), replayed)
	timer := s.schedule(time.Hour, "pay")
	s.exec("INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (now(), ?, now())", recovery.Hold)

	_, err := s.runRetry("replayed")
	s.wantRefusal(err, "being recovered")

	s.exec("UPDATE sekali_restores SET phase = ?", recovery.Replay)
	_, err = s.runRetry("replayed")
	s.must(err)
	_, err = s.runRetry("live")
	s.wantRefusal(err, "being recovered")
	_, err = waiting.RunTimer(s.Context(), s.system, timer, note)
	s.wantRefusal(err, "being recovered")

	res, err := waiting.CancelTimer(s.Context(), s.system, timer, note)
	if err != nil || res.Before.State != waiting.Recovering {
		s.Errorf("got %+v, %v", res, err)
	}
	s.wantActions(2)
}

func nothingChangesWithoutItsAuditEntry(s *shop) {
	s.put(time.Hour, failed("a1", ""))
	timer := s.schedule(time.Hour, "pay")

	testkit.Exec(s, s.pool, "ALTER TABLE sekali_actions RENAME COLUMN why TO broken")
	_, retryErr := s.runRetry("a1")
	_, runErr := waiting.RunTimer(s.Context(), s.system, timer, note)
	_, cancelErr := waiting.CancelTimer(s.Context(), s.system, timer, note)
	if retryErr == nil || runErr == nil || cancelErr == nil {
		s.Errorf("got %v, %v and %v, want three errors", retryErr, runErr, cancelErr)
	}

	opened, err := waiting.OpenTimer(s.Context(), s.system, timer, waiting.Detail{})
	if err != nil || opened.State != waiting.Scheduled || s.retry("a1").State != waiting.Scheduled {
		s.Errorf("a change was committed: %+v, %v", opened, err)
	}
}
