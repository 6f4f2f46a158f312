package databases

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

var must = shop.Must

// working has parameters of a data source name, by driver.
var working = map[string][]string{
	"postgres": {
		"binary_parameters=yes", "TimeZone=Asia/Kathmandu&IntervalStyle=iso_8601",
		"bytea_output=escape&standard_conforming_strings=off",
		"default_transaction_isolation=serializable&synchronous_commit=off",
	},
	"pgx": {
		"default_query_exec_mode=simple_protocol", "default_query_exec_mode=exec", "DateStyle=German",
		"client_encoding=LATIN1&bytea_output=escape",
	},
	"mysql": {
		"clientFoundRows=true&columnsWithAlias=true&multiStatements=true",
		"parseTime=true&loc=Asia%2FJakarta&time_zone='-08:00'",
		"interpolateParams=true&sql_mode='NO_BACKSLASH_ESCAPES'",
		"sql_mode='ANSI,TRADITIONAL,ONLY_FULL_GROUP_BY'", "sql_mode=''&charset=latin1",
		"autocommit=0&auto_increment_increment=3", "sql_mode='NO_AUTO_VALUE_ON_ZERO'&sql_auto_is_null=1",
		"unique_checks=0&foreign_key_checks=0",
	},
	"sqlite": {
		"_pragma=foreign_keys(1)&_pragma=case_sensitive_like(1)&_pragma=trusted_schema(0)",
		"_pragma=reverse_unordered_selects(1)&_pragma=recursive_triggers(1)&_time_format=sqlite",
	},
}

// refused has parameters and their fixes, by driver.
var refused = map[string]map[string]string{
	"pgx":   {"default_query_exec_mode=simple_protocol&bytea_output=escape": "bytea_output=hex"},
	"mysql": {"sql_safe_updates=1": "sql_safe_updates=0"},
}

// refusedModes exist only in MariaDB.
var refusedModes = []string{"ORACLE", "EMPTY_STRING_IS_NULL"}

func wantRefusal(t *testing.T, d shop.Database, fix string) {
	t.Helper()
	box, inboxErr := d.OpenInbox(t.Context())
	_, err := outbox.Open(t.Context(), d.DB, outbox.Config{})
	lettersErr := inboxErr
	if inboxErr == nil {
		_, lettersErr = dlq.Open(t.Context(), d.DB, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
	}

	if !strings.Contains(fmt.Sprint(lettersErr), fix) {
		t.Errorf("dlq: want %q: %v", fix, lettersErr)
	}
	if !strings.Contains(fix, "ORACLE") && !strings.Contains(fmt.Sprint(err), fix) { // only dlq has a reserved word
		t.Errorf("outbox: want %q: %v", fix, err)
	}
}

func migrated(t *testing.T, driver string) shop.Database {
	t.Helper()
	ctx, d := t.Context(), shop.NewDatabase(t, strings.Replace(driver, "pgx", "postgres", 1))
	must(t, errors.Join(d.MigrateInbox(ctx), outbox.Migrate(ctx, d.DB), calls.Migrate(ctx, d.DB), dlq.Migrate(ctx, d.DB)))
	return d
}

func with(t *testing.T, d shop.Database, driver, setting string) shop.Database {
	t.Helper()
	separator := "?"
	if strings.Contains(d.DSN, "?") {
		separator = "&"
	}
	d.DB = testinbox.Open(t, driver, d.DSN+separator+setting)
	return d
}

func TestSettingsWorkOrAreRefused(t *testing.T) {
	testkit.FullOnly(t)
	for driver, settings := range working {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := migrated(t, driver)
			for setting, fix := range refused[driver] {
				wantRefusal(t, with(t, d, driver, setting), fix)
			}
			if driver == "mysql" && strings.Contains(d.Column(t, "SELECT VERSION()")[0], "MariaDB") {
				for _, mode := range refusedModes {
					wantRefusal(t, with(t, d, driver, "sql_mode='"+mode+"'"), "without "+mode)
				}
			}

			for i, setting := range settings {
				t.Run(setting, func(t *testing.T) {
					s, name := shop.Open(t, with(t, d, driver, setting)), fmt.Sprint("orders", i)
					must(t, s.Inbox.Register(t.Context(), inbox.Consumer{Name: name, Queue: name}))

					t.Run("outbox", func(t *testing.T) { publishOnce(t, s, name) })
					t.Run("calls", func(t *testing.T) { callOnce(t, s, name+".calls") })
					t.Run("dlq", func(t *testing.T) { redriveOnce(t, s, name) })

					records, err := shop.Open(t, d).Inbox.Lookup(t.Context(), inbox.Claim{Consumer: name, Key: key})
					if must(t, err); !records[0].Found || time.Since(records[0].ProcessedAt).Abs() > time.Hour {
						t.Errorf("a session with default settings reads the claim as %+v", records[0])
					}
				})
			}
		})
	}
}

const key = `O'Neil\"é☕`

var body = []byte(key + "\x00\xff")

// sink is a broker that confirms all messages.
type sink func(topic string, msg *message.Message)

func (s sink) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	for _, msg := range msgs {
		s(topic, msg)
	}
	return make([]error, len(msgs))
}

func deliverTwice(t *testing.T, box *inbox.Inbox, name string, handler func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()

	claim := inbox.Claim{Consumer: name, Key: key, Fingerprint: inbox.Fingerprint(body)}
	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		if got, err := box.Do(ctx, claim, handler); got != want {
			t.Fatalf("%v, want %v: %v", got, want, err)
		}
	}
}

func publishOnce(t *testing.T, s *shop.Shop, name string) {
	out, err := outbox.Open(t.Context(), s.DB, outbox.Config{})
	must(t, err)
	deliverTwice(t, s.Inbox, name, func(ctx context.Context) error {
		tx, err := out.Tx(ctx)
		must(t, err)
		must(t, tx.PublishAt(time.Now().Add(time.Hour), key, name, message.NewMessage("0", nil)))
		if n, err := tx.Cancel(key); n != 1 {
			t.Errorf("cancelled %d timers: %v", n, err)
		}
		must(t, tx.PublishAt(time.Now(), "due", name, message.NewMessage("1", body)))
		return tx.Publish(name, message.NewMessage("2", body))
	})

	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	sent := 0
	must(t, out.Relay(ctx, sink(func(topic string, msg *message.Message) {
		if topic == name && bytes.Equal(msg.Payload, body) {
			sent++
		}
		if sent == 2 {
			stop()
		}
	})))
	if left, _, err := out.Waiting(t.Context()); sent != 2 || left != 0 || err != nil {
		t.Errorf("%d sent, %d left: %v", sent, left, err)
	}
}

func callOnce(t *testing.T, s *shop.Shop, name string) {
	ledger, err := calls.Open(t.Context(), s.DB)
	must(t, err)
	box, err := ledger.Inbox(s.Inbox, nil, "", calls.Config{Timeout: time.Minute})
	must(t, err)
	must(t, box.Register(t.Context(), inbox.Consumer{Name: name, Queue: name}))

	deliverTwice(t, box, name, func(context.Context) error { return nil })
	_, err = ledger.Purge(t.Context(), 30*24*time.Hour)
	must(t, err)
}

func redriveOnce(t *testing.T, s *shop.Shop, name string) {
	dead := message.NewMessage(name, body)
	facts := wire.Facts{Queue: name}
	facts.Write(dead.Metadata)
	dead.Metadata.Set(wire.HeaderReason, key)
	must(t, s.Letters.Collector(dlq.CollectorConfig{})(dead))

	var sent []byte
	broker := sink(func(_ string, msg *message.Message) { sent = append(sent, msg.Payload...) })
	c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, AcceptUnknown: true, Note: shop.Note}
	run, err := s.Letters.Redrive(t.Context(), broker, c)
	if must(t, err); !bytes.Equal(sent, body) {
		t.Errorf("sent %q: %+v", sent, run.Counts)
	}

	_, err = s.Letters.Kinds(t.Context(), c.Filter)
	must(t, err)
	_, err = private.Of(s.Letters).Retain(t.Context(), retention.Config{})
	must(t, err)
}
