package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// onSQLite returns a Settler with real claims for the consumer "c", and its database, which has a table of effects.
func onSQLite(t *testing.T) (*Settler, *faultdb.Pool) {
	log := slog.New(slog.DiscardHandler)
	db := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, testinbox.Migrate(t, "sqlite", db.DB))
	_, err := db.Exec("CREATE TABLE effects (id TEXT NOT NULL)")
	testkit.Must(t, err)

	box, err := testinbox.Inbox(t, "sqlite", db.DB, inbox.Config{Service: "test", Logger: log})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "c"}))
	key, err := inbox.ParseKey("message-id")
	testkit.Must(t, err)
	policy := delays()
	policy.InPlace = testkit.Patience // a busy database sends no message to a retry queue

	return New(Config{Inbox: box, Key: key, Policy: policy, PublishTimeout: testkit.Patience, Logger: log}), db
}

// unprepared is a message for which a step before the claim fails.
type unprepared struct {
	keyed

	registerErr, fingerprintErr error
}

func (m unprepared) Register(context.Context) error { return m.registerErr }
func (m unprepared) Fingerprint() ([]byte, error)   { return nil, m.fingerprintErr }

// ProcessUnclaimed is for messages that have no key. If it applied after a failure, a copy would take effect again.
func TestAFailureBeforeTheClaimRunsNoHandlerAndIsNotFinal(t *testing.T) {
	base, _ := onSQLite(t)
	failingKey := func(err error) inbox.Key {
		return inbox.KeyFunc("failing", func(inbox.Message) (string, error) { return "", err })
	}
	until := time.Now().Add(time.Hour)

	for name, c := range map[string]struct {
		message unprepared
		key     inbox.Key
		gate    recovery.Gate
		want    error
	}{
		"registration":      {message: unprepared{registerErr: errDown}, want: errDown},
		"fingerprint":       {message: unprepared{fingerprintErr: errBroken}, want: errBroken},
		"key func":          {key: failingKey(errBroken), want: errBroken},
		"codec of the key":  {key: failingKey(txn.ErrCodecUnavailable), want: txn.ErrCodecUnavailable},
		"read of the phase": {gate: recovering{until: until, err: errDown}, want: errDown},
		"hold":              {gate: recovering{until: until, phase: recovery.Hold}, want: recovery.ErrInProgress},
	} {
		config := base.config
		config.ProcessUnclaimed = true
		if c.key != nil {
			config.Key = c.key
		}
		s := New(config)
		if c.gate != nil {
			s.gate = c.gate
		}

		c.message.keyed = keyed{&delivered{}, name}
		out, err := s.Once(t.Context(), &inbox.Claim{Consumer: "c"}, c.message, func(context.Context) error {
			t.Errorf("%s: the handler ran", name)
			return nil
		})
		if out != inbox.Failed || !errors.Is(err, c.want) || inbox.ClassOf(err) == driver.Permanent {
			t.Errorf("%s: got %v and %v, want a failure with %q that can be retried", name, out, err, c.want)
		}
	}
}

// A failed batch is divided, and some of its messages run alone. No message may be lost or doubled on that way.
func TestAfterAFailedBatchEachMessageHasOneEffectOrOneCopy(t *testing.T) {
	const size, culprit = 2*batchFew + 1, "11"
	s, db := onSQLite(t)

	for name, c := range map[string]struct {
		fail       func(index int) error // is called for the culprit; nil if it succeeds
		loseCommit bool
		committed  bool // although the answer is lost
	}{
		"error":           {fail: func(int) error { return errBroken }},
		"permanent error": {fail: func(int) error { return inbox.Permanent(errBroken) }},
		"named failure":   {fail: func(i int) error { return inbox.Failures{i: errBroken} }},
		"named wait":      {fail: func(i int) error { return inbox.Failures{i: inbox.RetryAfter(errBroken, time.Hour)} }},
		"panic":           {fail: func(int) error { panic("in the handler") }},
		"Goexit": {fail: func(int) error {
			runtime.Goexit()
			return nil
		}},
		"lost COMMIT":           {loseCommit: true},
		"lost answer to COMMIT": {loseCommit: true, committed: true},
	} {
		t.Run(name, func(t *testing.T) {
			if c.loseCommit {
				lost := db.LoseCommit("effects", c.committed)
				defer func() {
					if !lost() {
						t.Error("the batch did not reach its COMMIT")
					}
				}()
			}
			idOf := func(number string) string { return name + " " + number }

			batcher := NewBatcher(s, func(ctx context.Context, msgs []keyed, _ []context.Context) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				for i, m := range msgs {
					if _, err := tx.ExecContext(ctx, "INSERT INTO effects VALUES (?)", m.id); err != nil {
						return err
					}
					if m.id == idOf(culprit) && c.fail != nil {
						return c.fail(i)
					}
				}
				return nil
			})

			var arriving, settling sync.WaitGroup
			arriving.Add(size)
			in := &inbound.Delivery{Batch: &arriving}
			msgs := make([]keyed, size)
			for i := range msgs {
				msgs[i] = keyed{&delivered{}, idOf(strconv.Itoa(i))}
				settling.Go(func() { batcher.Settle(t.Context(), "c", in, msgs[i]) })
			}
			settling.Wait()

			for _, m := range msgs {
				effects := testkit.Count(t, db.DB, fmt.Sprintf("SELECT count(*) FROM effects WHERE id = '%s'", m.id))
				hasCopy := m.facts.LastError != nil || m.letter.Reason != nil
				wantEffects := 1
				fails := m.id == idOf(culprit) && c.fail != nil
				if fails {
					wantEffects = 0
				}
				if !m.acked || effects != wantEffects || hasCopy != fails {
					t.Errorf("%q: acked %t, %d effects, a retry or dead letter: %t", m.id, m.acked, effects, hasCopy)
				}
			}
		})
	}
}
