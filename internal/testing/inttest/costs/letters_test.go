//go:build !race

package costs

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// letterTable has letters of the consumer "orders", whose keys are in their bodies.
type letterTable struct {
	*meter

	box    *inbox.Inbox
	system *system.System
}

func TestVerdictsAndSearchesReadNoBodies(t *testing.T) {
	const (
		count     = 60
		bodyBytes = 20_000
	)

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			table := newLetterTable(t, driver)
			padding := strings.Repeat("x", bodyBytes)
			for n := range count {
				key := fmt.Sprint(n)
				switch n % 3 {
				case 0:
					table.add(key, `{"id":"`+key+`","note":"`+padding+`"}`)
				case 1: // older releases read another key in it
					table.add(key, `{"id":`+key+`.0,"note":"`+padding+`"}`)
				case 2:
					table.process(key, table.add(key, `{"id":"`+key+`","note":"`+padding+`"}`))
				}
			}

			conflicts := dlq.Filter{Verdicts: []dlq.Verdict{dlq.Conflict}, Limit: 1}
			processed := dlq.Filter{Verdicts: []dlq.Verdict{dlq.Processed}}
			inLane := dlq.Filter{Headers: map[string]string{wire.HeaderLane: "customer-7"}}
			withKey := dlq.Filter{Headers: map[string]string{wire.HeaderLetterKey: "7", wire.HeaderReason: "no stock"}}
			for _, c := range []struct {
				name        string
				do          func() int
				want        int
				trips       int
				letterBytes int64
			}{
				{"a count by verdict", func() int { return table.countOf(processed) }, count / 3, 45, 2000},
				{"a count by a missing header", func() int { return table.countOf(inLane) }, 0, 8, 100},
				{"a count by a text and a number", func() int { return table.countOf(withKey) }, 1, 8, 2000},
				{"a list by verdict", func() int { return table.list(letters.Query{Filter: conflicts}) }, 0, 52, 2000},
				{"a search for a word", func() int { return table.list(letters.Query{Text: "Ada@example.com"}) }, 0, 14, 500},
				{"a search for a number", func() int { return table.list(letters.Query{Text: "7700123456"}) }, 0, 14, 500},
				// The check for whole words reads the bodies that were found.
				{"a search with many matches", func() int { return table.list(letters.Query{Text: "note"}) }, 50, 60, 2 * bodyBytes},
				{"a list with bodies", table.export, 50, 60, 2 * bodyBytes},
			} {
				bytesBefore := table.proxy.AnsweredBytes()
				got := c.do()
				letterBytes := (table.proxy.AnsweredBytes() - bytesBefore) / count
				trips := table.leastTrips(func() { c.do() })

				t.Logf("%s: %d round trips, %d bytes for each letter", c.name, trips, letterBytes)
				if got != c.want || trips > c.trips || letterBytes > c.letterBytes {
					t.Errorf("%s finds %d: want %d, with at most %d trips and %d bytes", c.name, got, c.want, c.trips, c.letterBytes)
				}
			}
		})
	}
}

func TestACountByVerdictReadsEachLetterOnce(t *testing.T) {
	const count = 1600

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			table := newLetterTable(t, driver)
			table.addUnprocessed("orders", count)

			trips := table.leastTrips(func() {
				if n := table.countOf(dlq.Filter{Verdicts: []dlq.Verdict{dlq.New}}); n != count {
					t.Errorf("counted %d letters", n)
				}
			})
			t.Logf("%d round trips", trips)
			if limit := map[string]int{postgres: 76, mysql: 106}[driver]; trips > limit {
				t.Errorf("want at most %d", limit)
			}
		})
	}
}

func TestARedriveWithoutAQuestionJudgesOnlyASampleFirst(t *testing.T) {
	const (
		count = 1600
		trips = 90 // judging all letters takes twice as many
	)

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			table := newLetterTable(t, driver)
			table.addUnprocessed("orders", count)
			all := dlq.RedriveConfig{Filter: dlq.Filter{All: true}}

			var p letters.Preflight
			check := table.unaskedCheck(all)
			used := table.leastTrips(func() { p = check() })
			t.Logf("%d round trips", used)
			if p.Plan.Looked != count || p.Plan.Sent >= count || len(p.Targets) != 1 || used > trips {
				t.Errorf("the plan is %+v, want a sample of %d letters in at most %d round trips", p.Plan, count, trips)
			}

			overriding := all
			overriding.AcceptUnknown = true
			if p := table.unaskedCheck(overriding)(); p.Plan.Sent != count {
				t.Errorf("with an override, the plan is %+v, want all letters", p.Plan)
			}

			table.must(table.box.Register(t.Context(), inbox.Consumer{Name: "mail", Queue: "mail", KeyRule: "message-id"}))
			table.addUnprocessed("mail", 1)
			if p := table.unaskedCheck(all)(); p.Plan.Sent != count+1 || len(p.Targets) != 2 {
				t.Errorf("the plan is %+v, want the queue that the sample lacks, too", p.Plan)
			}
		})
	}
}

// leastTrips leaves out what only the first use of a connection costs.
func (l *letterTable) leastTrips(work func()) int {
	return lowest(3, func() counts { return counts{trips: l.tripsOf(work)} }).trips
}

// addUnprocessed collects letters that have the verdict New. The queue is also the name of their consumer.
func (l *letterTable) addUnprocessed(queue string, count int) {
	now, err := l.box.Clock(l.Context())
	l.must(err)

	var batch []*message.Message
	for n := range count {
		key := fmt.Sprint("order-", n)
		msg := message.NewMessage(key, []byte(`{"id":"`+key+`"}`))
		msg.Metadata = message.Metadata{
			wire.HeaderReason: "no stock", wire.HeaderConsumer: queue, wire.HeaderQueue: queue, wire.HeaderLetterKey: key,
			wire.HeaderClaimedAt: now.Format(time.RFC3339Nano),
		}
		batch = append(batch, msg)
	}
	l.must(errors.Join(letter.CollectorOf(l.system.Letters)(letter.Collecting{})(batch)...))
}

// unaskedCheck chooses the letters of a redrive, and returns its check.
func (l *letterTable) unaskedCheck(c dlq.RedriveConfig) func() letters.Preflight {
	choice := letters.Choice{System: l.system, Filter: c.Filter}
	l.must(choice.Show(l.Context(), letters.Sendable...))
	c.Filter = choice.Filter

	return func() letters.Preflight {
		p, err := choice.CheckUnasked(l.Context(), l.system, c)
		l.must(err)
		return p
	}
}

func newLetterTable(t *testing.T, driver string) *letterTable {
	table := &letterTable{meter: newMeter(t, driver)}
	logger := new(testkit.Log).Logger()
	table.must(testinbox.Migrate(t, driver, table.pool))
	table.must(dlq.Migrate(t.Context(), table.pool))

	var err error
	table.box, err = testinbox.Inbox(t, driver, table.pool, inbox.Config{Service: "shop", Logger: logger})
	table.must(err)
	table.must(table.box.Register(t.Context(), inbox.Consumer{Name: "orders", Queue: "orders", KeyRule: "json:/id, message-id"}))

	opened, err := dlq.Open(t.Context(), table.pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": table.box}, Logger: logger})
	table.must(err)
	table.system = &system.System{Letters: opened, Timeout: testkit.Patience}

	return table
}

// add collects a letter, and returns its body.
func (l *letterTable) add(key, body string) string {
	msg := message.NewMessage("uuid-"+key, []byte(body))
	msg.Metadata = message.Metadata{
		wire.HeaderReason: "no stock", wire.HeaderConsumer: "orders", wire.HeaderQueue: "orders", wire.HeaderLetterKey: key,
		wire.HeaderFingerprint: fmt.Sprintf("%x", inbox.Fingerprint(msg.Payload)),
	}
	l.must(l.system.Letters.Collector(dlq.CollectorConfig{})(msg))

	return body
}

func (l *letterTable) process(key, body string) {
	claim := inbox.Claim{Consumer: "orders", Key: key}
	claim.Fingerprint, claim.Content = inbox.Fingerprints(onlyBody(body))
	_, err := l.box.Do(l.Context(), claim, func(context.Context) error { return nil })
	l.must(err)
}

func (l *letterTable) countOf(f dlq.Filter) int {
	n, err := l.system.Letters.Count(l.Context(), f)
	l.must(err)

	return int(n)
}

// list reads one page as the CLI and the web console do, and returns the number of its letters.
func (l *letterTable) list(q letters.Query) int {
	q.Budget = time.Hour
	page, err := letters.Search(l.Context(), l.system, q, "")
	l.must(err)

	words := trace.WordCheck{Text: q.Text}
	words.Sift(l.Context(), l.system, &page)
	if len(page.Unread) > 0 {
		l.Fatal(page.Unread)
	}

	return len(page.Letters)
}

// export reads one page with its bodies, and returns the number of whole ones.
func (l *letterTable) export() (whole int) {
	page, err := letters.Search(l.Context(), l.system, letters.Query{Budget: time.Hour}, "")
	l.must(err)
	l.must(letters.EachBody(l.Context(), l.system, page.Letters, func(found letters.Listed, body []byte) {
		if int64(len(body)) == found.Size && strings.Contains(string(body[:12]), found.Key) {
			whole++
		}
	}))

	return whole
}

type onlyBody string

func (onlyBody) MessageID() string         { return "" }
func (onlyBody) Header(string) (any, bool) { return nil, false }
func (b onlyBody) Body() []byte            { return []byte(b) }
