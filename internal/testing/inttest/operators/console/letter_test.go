package console

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestALetterShowsItsCallsAndWhatIsNotSent(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	l, err := s.letters.Get(t.Context(), 1)
	s.must(err)
	s.trace(l.Key, "courier/label-7", "orders.booked")
	s.trace("another order", "courier/label-8", "orders.other")
	_, text := s.get(s.page("").URL + "letter?id=1")
	for _, want := range []string{"courier/label-7", "uncertain", "orders.booked", "waits for the relay"} {
		if !strings.Contains(text, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if strings.Contains(text, "label-8") || strings.Contains(text, "orders.other") {
		t.Error("the page shows the calls or messages of another order")
	}
	_, err = s.db.Exec("ALTER TABLE sekali_calls RENAME TO away")
	s.must(err)
	if status, text := s.get(s.page("").URL + "letter?id=1"); status != http.StatusOK || !strings.Contains(text, "This page is incomplete") || !strings.Contains(text, "orders.booked") {
		t.Errorf("without the table of calls, the page is %d:\n%s", status, text)
	}
}

var versions = regexp.MustCompile(`name="version" value="(\d+)"`)

func TestAnOperatorCorrectsHeadersAndQueue(t *testing.T) {
	s := newShop(t)
	s.must(s.box.Register(t.Context(), inbox.Consumer{Name: "orders.v2", Queue: wire.QueueName(s.conn.VirtualHost(), "orders.v2"), KeyRule: inbox.DefaultKey.String()}))
	s.die(1, "broken", "{\n}", map[string]string{"shop": "berlin", "tax": "19", "odd": "two\nlines"})
	page := s.page("ada").URL
	_, text := s.get(page + "letter?id=1")
	version := versions.FindStringSubmatch(text)
	if version == nil || !strings.Contains(text, "\nshop=berlin\n") || !strings.Contains(text, `<option value="orders.v2">`) {
		t.Fatalf("the page offers no headers or queues:\n%s", text)
	}
	l, err := s.letters.Get(t.Context(), 1)
	s.must(err)
	form := url.Values{
		"id": {"1"}, "version": {version[1]}, "why": {"moved"}, "body": {"{\r\n}"}, "queue": {"orders.v2"},
		"headers": {"event_id=" + l.Key + "\r\nshop=köln=süd\r\nfails=\r\nnew=1\r\n"},
	}
	if status, text := s.post(page+"edit", form.Encode()); status != http.StatusOK {
		t.Fatal(status, text)
	}
	l, err = s.letters.Get(t.Context(), 1)
	s.must(err)
	h := l.Message.Headers
	if l.Queue != "orders.v2" || l.Consumer != "orders.v2" || string(l.Message.Body) != "{\n}" || h["shop"] != "köln=süd" || h["fails"] != "" || h["new"] != "1" || h["tax"] != nil || h["odd"] != "two\nlines" {
		t.Errorf("%+v, %+v, %q", l, h, l.Message.Body)
	}
	// Another operator has the old page.
	if status, text := s.post(page+"edit", form.Encode()); status != http.StatusConflict || !strings.Contains(text, "has changed since") {
		t.Errorf("an old page changes the letter again: %d\n%s", status, text)
	}
}

func TestAnOperatorLooksForOneMessage(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	l, err := s.letters.Get(t.Context(), 1)
	s.must(err)
	s.trace(l.Key, "courier/label-7", "orders.booked")
	s.must(s.pub.Publish(queue, message.NewMessage("good", nil)))
	testkit.Until(s, "it is processed", func() bool {
		claims, err := private.Of(s.box).Claims(t.Context(), "good")
		s.must(err)
		return len(claims) == 1
	})
	page := s.page("").URL
	_, text := s.get(page)
	if !strings.Contains(text, `action="key"`) {
		t.Fatal("the page has no field for a key")
	}
	for key, wants := range map[string][]string{
		l.Key:     {`href="letter?id=1"`, "broken", "not processed yet: see", "courier/label-7", "orders.booked"},
		"good":    {"No dead letter with this key", "processed "},
		"missing": {"No dead letter with this key", "not known: no claim"},
		"":        {"Type the key of a message"},
	} {
		status, text := s.get(page + "key?key=" + url.QueryEscape(key))
		for _, want := range wants {
			if status != http.StatusOK || !strings.Contains(text, want) {
				t.Errorf("the page of %q is %d and does not say %q:\n%s", key, status, want, text)
			}
		}
	}
}

func TestAnOperatorCorrectsJSON(t *testing.T) {
	s := newShop(t)
	s.die(1, "broken", `{"a":"\u001b[2J","b":"\u001b"}`, nil)
	page := s.page("ada").URL
	_, text := s.get(page + "letter?id=1")
	version := versions.FindStringSubmatch(text)
	if version == nil || !strings.Contains(text, `{&#34;a&#34;:&#34;\u001b[2J&#34;,&#34;b&#34;:&#34;\u001b&#34;}</textarea>`) {
		t.Fatalf("the body cannot be edited:\n%s", text)
	}
	edit := func(body string) (int, string) {
		return s.post(page+"edit", url.Values{"id": {"1"}, "version": {version[1]}, "why": {"x"}, "queue": {queue}, "body": {body}}.Encode())
	}
	for body, want := range map[string]string{`{"a":`: "the new body is not valid JSON", `{"a":"\u001b[2J","b":"\u001b"}`: "nothing was changed: the form has the same content"} {
		if status, text := edit(body); status != http.StatusConflict || !strings.Contains(text, want) {
			t.Errorf("%s: %d\n%s", body, status, text)
		}
	}
	if status, text := edit(`{"a":1}`); status != http.StatusOK {
		t.Fatal(status, text)
	}
	l, err := s.letters.Get(t.Context(), 1)
	s.must(err)
	if string(l.Message.Body) != `{"a":1}` {
		t.Errorf("the body is %s", l.Message.Body)
	}
}

// The operator read that one letter would be discarded.
func TestALetterThatDiesAfterThePageWasShownIsNotDiscarded(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	kinds, err := s.letters.Kinds(t.Context(), dlq.Filter{})
	s.must(err)
	page := s.page("ada").URL
	shown := s.shownOn(page + "kind?id=" + kinds[0].ID)
	s.die(1, "broken", "{}", nil)
	if status, text := s.post(page+"set", url.Values{"do": {"discard"}, "kind": {kinds[0].ID}, "shown": {shown}, "why": {"a test order"}}.Encode()); status != http.StatusOK {
		t.Fatal(status, text)
	}
	if discarded, waiting := s.count(dlq.Discarded), s.count(dlq.Waiting); discarded != 1 || waiting != 1 {
		t.Errorf("%d discarded and %d wait, want one each", discarded, waiting)
	}
}

// A long key is shown as its hash, which an operator copies into the field.
func TestAPrintedKeyFindsItsClaim(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	long := strings.Repeat("long", 100)
	msg := message.NewMessage("m", nil)
	msg.Metadata.Set("event_id", long)
	s.must(s.pub.Publish(queue, msg))
	stored := inbox.StoredKey(long)
	testkit.Until(s, "it is processed", func() bool {
		claims, err := private.Of(s.box).Claims(t.Context(), stored)
		s.must(err)
		return len(claims) == 1
	})
	for _, key := range []string{long, stored} {
		if _, text := s.get(s.page("").URL + "key?key=" + url.QueryEscape(key)); !strings.Contains(text, "processed ") || strings.Contains(text, "not processed") {
			t.Errorf("the page of %.70s does not say that it was processed:\n%s", key, text)
		}
	}
}

func TestALetterThatWasSentIsNotOfferedAgain(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	page := s.page("ada").URL
	for state, want := range map[string]string{"sent": "It was redriven", "resolved": "Nothing is left to do"} {
		_, err := s.db.Exec("UPDATE sekali_dead_letters SET state = $1", state)
		s.must(err)
		if _, text := s.get(page + "letter?id=1"); !strings.Contains(text, want) || strings.Contains(text, "never processed") {
			t.Errorf("the page of a letter that is %s:\n%s", state, text)
		}
	}
}

func TestAnEmptySearchNamesADiscardedMatch(t *testing.T) {
	s := newShop(t)
	s.die(1, "broken", `{"to":"ada@example.com"}`, nil)
	_, err := s.letters.Discard(t.Context(), dlq.Filter{All: true}, dlq.Note{Who: "ada", Why: "a test order"})
	s.must(err)

	_, text := s.get(s.page("").URL + "letters?text=ada@example.com")
	testkit.Says(t, text, "Letter 1 matches, but it is discarded")
}

func TestARunThatOnlyResolvesSaysSo(t *testing.T) {
	s := newShop(t)
	_, err := s.db.Exec(`INSERT INTO sekali_runs (id, state, details, begun_at, changed_at)
		VALUES ('r', 'done', '{"run":{"run":"r","looked":1,"resolved":1}}', now(), now())`)
	s.must(err)

	_, text := s.get(s.page("").URL + "redrive?id=r")
	testkit.Says(t, text, "1 letter resolved")
}

func TestLettersShowTheTypeOfTheirMessage(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", map[string]string{"amqp-type": "<b>OrderPlaced"})
	s.die(1, "broken", "{}", map[string]string{"name": "OrderPaid"})
	l, err := s.letters.Get(t.Context(), 1)
	s.must(err)

	page := s.page("").URL
	for path, types := range map[string][]string{
		"letters":           {"&lt;b&gt;OrderPlaced", "OrderPaid"},
		"kind?id=" + l.Kind: {"&lt;b&gt;OrderPlaced", "OrderPaid"},
		"letter?id=1":       {"<dt>Type</dt><dd>&lt;b&gt;OrderPlaced"},
	} {
		_, text := s.get(page + path)
		testkit.Says(t, text, types...)
	}
}
