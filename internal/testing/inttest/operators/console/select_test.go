package console

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAnOperatorClearsAnIncidentInTheBrowser(t *testing.T) {
	testkit.FullOnly(t)
	b := &tab{ctx: browser(t), shop: newShop(t), name: "ada"}
	b.die(3, "unknown currency XBT", `{"order":#,"customer":"Grace@example.com"}`, map[string]string{"tenant": "acme"})
	b.die(50, "price of item 17 is missing", `{"order":#}`, nil)
	b.fixed.Store(true)
	b.must(chromedp.Do(b.ctx, chromedp.EmulateViewport(1400, 800), chromedp.Navigate(b.page("ada").URL)))
	b.sees("53 dead letters")
	b.fits("queues")

	b.searchAndSendTwo()
	b.sendTheQueue()
	b.resolveCalls()
	b.clearTheOutbox()
}

func (b *tab) search() {
	b.Helper()
	b.follow("search", chromedp.Click(`//button[.="Search"]`))
}

func (b *tab) searchAndSendTwo() {
	b.click("Dead letters")
	b.sees("50 letters on this page")
	b.click("Older letters")
	b.sees("3 letters on this page")

	b.fill("since", "an hour")
	b.search()
	b.sees("is not a time")
	b.click("Dead letters")
	b.sees("50 letters on this page")
	b.fill("text", "grace@example.com")
	b.fill("since", "2h ago")
	b.search()
	b.sees("3 letters on this page")

	b.check("order-4711")
	b.check("order-4713")
	b.fits("search")
	b.press("Redrive selected")
	b.sees("Done")
	b.sees("2 processed")
	b.sees("1 letter with this error waits")

	b.click("Dead letters")
	b.sees("50 letters on this page")
	b.fill("header", "tenant = acme")
	b.search()
	b.sees("1 letter on this page")
	b.check("order-4712")
	b.press("Park")
	b.sees("orders.stock · parked")
}

func (b *tab) sendTheQueue() {
	b.click("Overview")
	b.sees("51 dead letters")
	b.click("Redrive them all")
	b.sees("50 would be sent")
	b.fits("queue")
	b.press("Redrive all")
	b.sees("Done")
	b.sees("50 processed")

	if resolved, parked := b.count(dlq.Resolved), b.count(dlq.Parked); resolved != 52 || parked != 1 {
		b.Errorf("%d letters are resolved and %d parked, want 52 and 1", resolved, parked)
	}
}

// courier starts a consumer, and gives it n messages whose first call loses its answer.
func (s *shop) courier(n int) (requests *atomic.Int64) {
	requests = new(atomic.Int64)
	var seen sync.Map
	book := func(ctx context.Context, _ []byte) ([]byte, error) {
		requests.Add(1)
		claim, _ := inbox.Current(ctx)
		if _, again := seen.LoadOrStore(claim.Key, true); !again {
			return nil, errors.New("connection reset by peer")
		}
		return []byte("label of " + claim.Key), nil
	}

	app := s.open(service.Config{Alongside: []string{queue}})
	service.HandleCall(app, service.Topic[[]byte]{Name: "courier.book"}, service.Topic[[]byte]{Name: "courier.booked"},
		book, calls.Config{Timeout: time.Second}, service.Options{})
	testkit.Serve(s, app)

	before := s.count()
	for i := range n {
		s.must(s.pub.Publish("courier.book", message.NewMessage(fmt.Sprint("parcel-", i), []byte(`{"to":"Oslo"}`))))
	}
	testkit.Until(s, "the calls are uncertain", func() bool {
		uncertain, err := s.ledger.CountUncertain(s.Context())
		s.must(err)
		return s.count() == before+int64(n) && uncertain == int64(n)
	})

	return requests
}

func (b *tab) resolveCalls() {
	requests := b.courier(3)
	b.strand(3)
	b.click("Overview")
	b.sees("3 dead letters not collected")
	b.follow("collect", chromedp.Click(`//button[.="Collect"]`))
	b.sees("courier.book · since")
	b.click("3 uncertain calls")
	b.sees("shop: 3 uncertain calls")
	b.sees("Oslo")

	b.check("parcel-1")
	b.check("publish this answer")
	b.fill("answer", `{"label":"L7"}`)
	b.fits("calls")
	b.press("Resolve selected")
	b.sees("Done")
	if evaluate[bool](b, shows(errortext.Uncertain)) {
		b.Error("the result of a resolved call still says that it is unknown")
	}

	b.click("Calls")
	b.sees("shop: 2 uncertain calls")
	b.check("Select all")
	b.check("make them again")
	b.press("Resolve selected")
	b.sees("Done")
	b.click("Calls")
	b.sees("shop: 0 uncertain calls")

	b.untilAnswers(3)
	if n := requests.Load(); n != 5 {
		b.Errorf("the courier got %d requests, want the first 3 and the 2 that were not made", n)
	}
}

func (s *shop) untilAnswers(want int) {
	s.Helper()
	testkit.Until(s, "the answers have arrived", func() bool {
		d, err := s.conn.Depth(s.Context(), "courier.booked")
		return err == nil && d.Waiting == want
	})
}

func (b *tab) clearTheOutbox() {
	_, err := b.db.Exec(`INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason)
		SELECT 'label-' || i, 'courier.booked', i, 'correlation_id=parcel-1', '{}', now(), now(), 'no queue is bound'
		FROM generate_series(1, 3) i`)
	b.must(err)
	b.do("find a key", chromedp.SendKeys(`//header//input`, "parcel-1\r"))
	b.sees("courier.booked")
	b.fits("journey")

	b.click("Outbox")
	b.sees("The broker refused 3 messages")
	b.check("label-1")
	b.fits("outbox")
	b.unfold("Delete selected")
	b.press("Delete permanently")
	b.sees("The broker refused 2 messages")

	b.check("label-2")
	b.press("Retry selected")
	b.sees("The broker refused 1 message")
	b.sees("label-3")
	b.untilAnswers(4)
}
