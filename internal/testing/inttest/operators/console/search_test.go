package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestTheSearchBoxFindsAnOrderThatIsNoKey(t *testing.T) {
	ctx := browser(t)
	w := newWarehouse(t, "the warehouse does not answer")
	b := &tab{ctx: ctx, shop: w.shop, name: "ada"}

	w.reserve("evt-retry", "order 1234 <b>", nil)
	w.reserve("evt-other", "order 12345", nil)
	w.remind("1234")
	unreadable := `{"order":1234,"customer":"ada@example.com"}` // the handler takes a string
	w.must(w.transport.ToTopics().PublishEach(t.Context(), reservations.Name, keyed("evt-letter", unreadable))[0])
	w.await("sekali_dead_letters", 1)
	// The running relay leaves the rows of another owner alone.
	testkit.Exec(t, w.db, `INSERT INTO sekali_outbox (event_id, topic, uuid, metadata, payload, sekali_owner)
		VALUES ('evt-unsent', 'invoices', '', '', '{"order":1234}', 'billing')`)

	search := func() {
		b.do("open the overview", chromedp.Navigate(w.url))
		b.follow("search", chromedp.SendKeys(`//header//input[@name="key"]`, "1234\r"))
		b.sees("the messages below contain it")
	}
	search()
	b.fits("search")
	b.accessible("the search")
	kinds := evaluate[[]string](b, `[...document.querySelectorAll("main > .matches > li")].map((li) => li.dataset.kind)`)
	if want := []string{"letter", "retry", "timer", "unsent"}; !slices.Equal(kinds, want) {
		t.Errorf("it shows %q, want %q", kinds, want)
	}
	if text := evaluate[string](b, "document.body.innerText"); strings.Contains(text, "evt-other") || !strings.Contains(text, "1234 <b>") {
		t.Errorf("order 12345 is not folded away, or a body is not text:\n%s", text)
	}
	b.unfold("only inside a longer word")
	b.sees("evt-other")

	for kind, text := range map[string]string{
		"letter": "ada@example.com", "retry": "the warehouse does not answer", "timer": "remind/1234", "unsent": "waits for the relay",
	} {
		search()
		b.follow("open the "+kind, chromedp.Click(fmt.Sprintf(`//main/ul/li[@data-kind=%q]//a`, kind)))
		b.sees(text)
	}

	if page := w.page("key?key=evt-letter", http.StatusOK, "not processed yet"); strings.Contains(page, "not known") {
		t.Errorf("the page contradicts its verdict:\n%s", page)
	}
	b.do("open the key", chromedp.Navigate(w.url+"key?key=evt-letter"))
	b.fits("search-key")
}

func TestTheFiguresAreOnAPhonesFirstScreenWhateverTheNotices(t *testing.T) {
	const height = 664 // what a browser leaves of a screen of 390 by 844
	s := newSite(t)
	s.deploy(func(order int) error { return inbox.Permanent(fmt.Errorf("order %d has no address", order)) })
	s.must(s.order(2))
	testkit.Until(s, "the letters are collected", func() bool { return s.count() == 2 })

	recorder := inboxlink.Of(s.app.Load().Inbox()).History
	for i := range 5 {
		statement := fmt.Sprintf("ALTER TABLE orders_%d ADD COLUMN version BIGINT NOT NULL DEFAULT 0; ", i)
		recorder.Notify(history.Notice{Text: "updates can be lost: run " + strings.Repeat(statement, 20) + "THE END"})
	}
	recorder.Notify(history.Notice{Text: "a deploy can lose messages: " + strings.Repeat("set the policy, ", 100), Loses: true})
	recorder.Flush(t.Context())

	const longNotice = `document.querySelector(".notice.long")`
	s.open("")
	ofQueue := evaluate[string](s.tab, `document.querySelector(".services .name a").search`)
	for _, path := range []string{ofQueue, ""} {
		s.open(path)
		s.hurry("it has the notices", longNotice)
		s.do("resize", chromedp.EmulateViewport(390, height))
		s.is("the figures of /"+path+" are on the first screen",
			fmt.Sprintf(`scrollY === 0 && document.querySelector(".tiles").getBoundingClientRect().bottom <= %d`, height))
	}
	s.is("a problem and all notices are there",
		`document.querySelector(".problems") && document.querySelectorAll(".notice.long").length === 5`)
	s.is("a long notice is folded", longNotice+".offsetHeight < 150")
	s.fits("overview-notices")
	s.accessible("the overview with notices")

	s.do("resize", chromedp.EmulateViewport(390, height))
	s.unfold("The whole text")
	s.is("it is unfolded", longNotice+".offsetHeight > 500")
}

func keyed(key, body string) *message.Message {
	msg := message.NewMessage(key, []byte(body))
	msg.Metadata.Set("event_id", key)

	return msg
}
