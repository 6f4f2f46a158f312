//go:build long

package console

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAThousandReadersThatNeverReadDoNoHarm(t *testing.T) {
	s := newShop(t)
	s.die(20, "broken", "{}", nil)
	s.fixed.Store(true)
	s.stuck.Lock() // the redrive waits for its results
	page := s.page("ada").URL
	kinds, err := s.letters.Kinds(t.Context(), dlq.Filter{})
	s.must(err)
	form := func() string { return "why=x&kind=" + kinds[0].ID + "&shown=" + s.shownOn(page+"kind?id="+kinds[0].ID) }
	if status, text := s.post(page+"send", form()); status != http.StatusOK {
		t.Fatal(status, text)
	}
	runs, err := s.letters.Runs(t.Context(), 1)
	s.must(err)
	if status, text := s.post(s.page("bob").URL+"send", form()); status != http.StatusConflict || !strings.Contains(text, "of ada sends to queue") {
		t.Errorf("a second operator gets %d:\n%s", status, text)
	}
	address, err := url.Parse(page)
	s.must(err)
	for range 1000 {
		conn, err := net.Dial("tcp", address.Host)
		s.must(err)
		defer conn.Close()
		_, err = fmt.Fprintf(conn, "GET %sevents?id=%s HTTP/1.1\r\nHost: %s\r\n\r\n", address.Path, runs[0].ID, address.Host)
		s.must(err)
	}
	testkit.Until(s, "further readers are refused", func() bool {
		res, err := http.Get(page + "events?id=" + runs[0].ID)
		s.must(err)
		res.Body.Close() // a stream would not end
		return res.StatusCode == http.StatusServiceUnavailable
	})
	begin := time.Now()
	if status, text := s.get(page); status != http.StatusOK || !strings.Contains(text, "running") {
		t.Errorf("the page is %d:\n%s", status, text)
	}
	if took := time.Since(begin); took > 20*time.Second {
		t.Errorf("the page took %s", took)
	}
	s.stuck.Unlock()
	testkit.Until(s, "all letters are processed", func() bool { return s.count(dlq.Resolved) == 20 })
}
