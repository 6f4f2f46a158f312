//go:build long

package corpus

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// report keeps what the kit finds. A failure to set up still fails the test.
type report struct {
	testing.TB

	text string
}

// Errorf implements testing.TB.
func (r *report) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }

func (s sample) finding(t *testing.T) string {
	r, seed := &report{TB: t}, strings.Join(s.schema, ";\n")
	msg := message.NewMessage("order-1", []byte(s.payload))
	if s.dialect == "mariadb" {
		sekalitest.Once(r, sekalitest.New(t, testkit.MariaDB(t), mysqlinbox.Migrate, mysqlinbox.Open, seed), msg, s.handler)
	} else {
		sekalitest.Once(r, sekalitest.New(t, testkit.Postgres(t), pginbox.Migrate, pginbox.Open, seed), msg, s.handler)
	}
	return r.text
}

func TestBrokenHandlersAreCaught(t *testing.T) {
	t.Parallel()
	for _, s := range broken {
		t.Run(s.name, func(t *testing.T) {
			found := s.finding(t)
			if !strings.Contains(found, "How it was found") && !strings.Contains(found, "fails in an undisturbed run") {
				t.Errorf("not caught: %s", s.why)
			}
			t.Log(found)
		})
	}
}

// refused has the handlers that are labelled correct and that the kit refuses, with words of its report. It cannot
// tell them from mistakes, see the comment of servicetest.Service.Deliver.
var refused = map[string]string{
	"idempotent registration": "writes to tags outside of the message's transaction",
	"logged failure":          "ignores the error of a statement",
	"trace headers":           "a counter, a cache or a list in memory",
}

func TestCorrectHandlers(t *testing.T) {
	t.Parallel()
	for _, s := range correct {
		t.Run(s.name, func(t *testing.T) {
			found := s.finding(t)
			if words, known := refused[s.name]; known {
				if !strings.Contains(found, words) {
					t.Errorf("%q is not in the report: %s", words, found)
				}
			} else if found != "" {
				t.Errorf("%s But the kit says: %s", s.why, found)
			}
		})
	}
}

// These handlers also leave nothing of a failed message, ignore no error, and keep no state in memory.
func TestHandlersThatKeepTheContractPass(t *testing.T) {
	t.Parallel()
	for _, s := range correctByContract {
		t.Run(s.name, func(t *testing.T) {
			if found := s.finding(t); found != "" {
				t.Errorf("%s But the kit says: %s", s.why, found)
			}
		})
	}
}
