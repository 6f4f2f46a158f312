package console

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// get returns a page.
func (s *shop) get(address string) (status int, text string) {
	s.Helper()
	res, err := http.Get(address)
	s.must(err)
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	s.must(err)
	return res.StatusCode, string(b)
}

// post sends a form with some headers.
func (s *shop) post(address, form string, headers ...string) (status int, text string) {
	s.Helper()
	r, err := http.NewRequestWithContext(s.Context(), http.MethodPost, address, strings.NewReader(form))
	s.must(err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultClient.Do(r)
	s.must(err)
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	s.must(err)
	return res.StatusCode, string(b)
}

// forms that change something.
var forms = map[string]string{
	"send": "id=1&why=x", "resume": "id=1&why=x", "cancel": "id=1&why=x", "set": "do=discard&id=1&why=x", "edit": "id=1&body=x&why=x",
	"consumer": "do=pause&inbox=shop&consumer=" + queue + "&why=x", "collect": "queue=" + queue + "&why=x",
	"resolve": "database=shop&pick=1&outcome=made&why=x", "refused": "database=shop&pick=1&do=retry&why=x",
	"replay":    "database=shop&consumer=" + queue + "&why=x",
	"retry-run": "id=1&why=x", "timer-run": "id=1&why=x", "timer-cancel": "id=1&why=x",
}

// unchanged fails if a form had an effect.
func (s *shop) unchanged() {
	s.Helper()
	actions, err := private.Of(s.letters).Actions(s.Context(), 0)
	s.must(err)
	if len(actions) > 0 || s.count(dlq.Waiting) != 1 {
		s.Errorf("an attack had an effect: %+v", actions)
	}
}

func TestOtherSitesChangeNothing(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	page := s.page("ada").URL
	for name, form := range forms {
		for _, headers := range [][]string{{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Site", "same-site"}, {"Origin", "https://evil.example"}, {"Origin", "null"}} {
			if status, _ := s.post(page+name, form, headers...); status != http.StatusForbidden {
				t.Errorf("%s with %v: %d", name, headers, status)
			}
		}
	}
	s.unchanged()
}

func TestWithoutConsentNothingChanges(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	page := s.page("").URL
	for name, form := range forms {
		if status, _ := s.post(page+name, form); status != http.StatusForbidden {
			t.Errorf("%s: %d", name, status)
		}
	}
	for _, name := range []string{"", "letter?id=1"} {
		if status, text := s.get(page + name); status != http.StatusOK || strings.Contains(text, `method="post"`) {
			t.Errorf("%q: %d, with a form: %t", name, status, strings.Contains(text, `method="post"`))
		}
	}
	s.unchanged()
}

// editors contain what an operator edits. It must stay as it is.
var editors = regexp.MustCompile(`<textarea[^>]*>[^<]*</textarea>`)

func TestWhatProducersWriteIsOnlyText(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	const attack = "mark\"'><xss onload=x></textarea></script>\x1b[2J\u202e{{.}}"
	s.die(1, attack, attack, map[string]string{"event_id": attack, attack: attack, "correlation_id": attack, "amqp-type": attack, "amqp-content-type": attack, "amqp-app-id": attack})
	page := s.page("ada").URL
	kinds, err := s.letters.Kinds(t.Context(), dlq.Filter{})
	s.must(err)
	s.trace(attack, attack, attack)
	_, err = s.db.Exec("UPDATE sekali_calls SET message_key = (SELECT message_key FROM sekali_dead_letters)")
	s.must(err)
	if status, text := s.post(page+"set", url.Values{"do": {"park"}, "id": {"1"}, "why": {attack}}.Encode()); status != http.StatusOK {
		t.Fatal(status, text)
	}
	for _, name := range []string{"", "kind?id=" + kinds[0].ID, "letter?id=1", "actions", "letter?id=" + url.QueryEscape(attack), "redrive?id=" + url.QueryEscape(attack), url.PathEscape(attack)} {
		_, text := s.get(page + name)
		text = editors.ReplaceAllString(text, "")
		for _, raw := range []string{"<xss", "</textarea></script>", "\x1b", "\u202e"} {
			if i := strings.Index(text, raw); i >= 0 {
				t.Errorf("%q has %q: %.200q", name, raw, text[max(0, i-100):])
			}
		}
		if name == "letter?id=1" && strings.Count(text, "mark") < 10 {
			t.Errorf("the page of the letter does not show what its producer wrote:\n%s", text)
		}
	}
}

// pipes is a listener whose connections keep nothing: a write waits until the other side reads.
type pipes struct{ conns chan net.Conn }

func (p pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p.conns; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error   { return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

func TestAReaderThatStopsReadingIsDisconnected(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	s.fixed.Store(true)
	s.stuck.Lock() // the redrive waits for its result
	defer s.stuck.Unlock()
	page := s.page("ada")
	if status, text := s.post(page.URL+"send", "why=x&id=1"); status != http.StatusOK {
		t.Fatal(status, text)
	}
	runs, err := s.letters.Runs(t.Context(), 1)
	s.must(err)

	var closed atomic.Bool
	slow := &http.Server{Handler: page.Config.Handler, ReadHeaderTimeout: time.Minute, ConnState: func(_ net.Conn, state http.ConnState) {
		closed.Store(state == http.StateClosed)
	}}
	listener := pipes{make(chan net.Conn)}
	go slow.Serve(listener)
	here, there := net.Pipe()
	listener.conns <- there
	close(listener.conns)
	defer slow.Close()
	defer here.Close()
	_, err = fmt.Fprintf(here, "GET /ops/letters/events?id=%s HTTP/1.1\r\nHost: x\r\n\r\n", runs[0].ID)
	s.must(err)
	testkit.Until(s, "the connection is closed", closed.Load)
}
