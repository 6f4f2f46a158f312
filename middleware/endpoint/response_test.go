package endpoint_test

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/textproto"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// overTCP sends a request through a real server, and returns the response with its body.
func overTCP(t *testing.T, h http.Handler, req *http.Request) (*http.Response, string) {
	t.Helper()
	server := httptest.NewServer(h)
	defer server.Close()

	req.RequestURI, req.URL.Scheme, req.URL.Host = "", "http", server.Listener.Addr().String()
	res, err := server.Client().Do(req)
	testkit.Must(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	testkit.Must(t, err)

	return res, string(body)
}

func TestAReplayHasTheHandlersHeadersAndNewOnesFromOutside(t *testing.T) {
	r, requests := sqliteRig(t), 0
	inner := r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) {
		h := w.Header()
		h.Add("Vary", "Accept")
		h.Set("Cache-Control", "private")
		h.Del("X-Frame-Options")
		h.Set("Seen", h.Get("Request-Id")+" \xe4=%")
		h["Date"] = nil
		h.Set("Trailer", "Sum")
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s3cret"})
		h["set-cookie"] = []string{"other=s3cret"} // net/http sends it all the same

		io.WriteString(w, "done")
		h.Set("Late", "ignored")
		h.Set("Sum", "4")
		h.Set(http.TrailerPrefix+"Undeclared", "5")
	})
	h := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		requests++
		for name, value := range map[string]string{
			"Request-Id": fmt.Sprint(requests), "Vary": "Origin", "Cache-Control": "public", "X-Frame-Options": "deny",
			"Set-Cookie": fmt.Sprint("visit=", requests),
		} {
			w.Header().Set(name, value)
		}
		inner.ServeHTTP(w, req)
	})

	const common = "map[Cache-Control:[private] Content-Type:[text/plain; charset=utf-8] "
	for _, header := range []string{
		"Request-Id:[1] Seen:[1 \xe4=%] Set-Cookie:[visit=1 session=s3cret other=s3cret]",
		"Idempotent-Replayed:[true] Request-Id:[2] Seen:[1 \xe4=%] Set-Cookie:[visit=2]",
	} {
		res, body := overTCP(t, h, request("k", "{}")) //nolint:bodyclose // overTCP closes it
		want := common + header + " Vary:[Origin Accept]] done map[Sum:[4] Undeclared:[5]]"
		if got := fmt.Sprintf("%v %s %v", res.Header, body, res.Trailer); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
	if testkit.Count(t, r.pool, "SELECT count(*) FROM sekali_responses WHERE instr(CAST(header AS TEXT), 's3cret')") > 0 {
		t.Error("a cookie is stored")
	}
}

func TestNothingReachesTheClientBeforeTheCommit(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		w.WriteHeader(http.StatusCreated)
		io.WriteString(w, "created")
		w.(http.Flusher).Flush()

		c, later := http.NewResponseController(w), time.Now().Add(time.Hour)
		if err := errors.Join(c.Flush(), c.SetReadDeadline(later), c.SetWriteDeadline(later), c.EnableFullDuplex()); err != nil {
			t.Error(err)
		}
		if _, _, err := c.Hijack(); !errors.Is(err, http.ErrNotSupported) {
			t.Errorf("Hijack: %v", err)
		}
	})
	testkit.Exec(t, r.pool, "CREATE TRIGGER full BEFORE INSERT ON sekali_responses BEGIN SELECT RAISE(FAIL, 'disk full'); END")

	var early atomic.Bool
	trace := &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error { early.Store(true); return nil }}
	req := request("k", "{}").WithContext(httptrace.WithClientTrace(t.Context(), trace))
	res, body := overTCP(t, h, req) //nolint:bodyclose // overTCP closes it
	if res.StatusCode != http.StatusInternalServerError || early.Load() || strings.Contains(body, "created") || strings.Contains(body, "disk") {
		t.Errorf("status %d, %q, 1xx: %t", res.StatusCode, body, early.Load())
	}
	r.logged("disk full")
	r.has(0, 0)

	testkit.Exec(t, r.pool, "DROP TRIGGER full")
	if res, body = overTCP(t, h, request("k", "{}")); res.StatusCode != http.StatusCreated || body != "created" { //nolint:bodyclose // as above
		t.Errorf("status %d, %q", res.StatusCode, body)
	}
}

func TestAResponseThatCannotBeSentIsNotCommitted(t *testing.T) {
	r := sqliteRig(t)
	status := func(code int) http.Handler {
		return r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) })
	}

	wantProblem(t, send(status(http.StatusSwitchingProtocols), request("k", "{}")), 500)
	r.logged("switched protocols")
	func() {
		defer func() { recover() }()
		t.Errorf("no panic, but status %d", send(status(20), request("k", "{}")).Code)
	}()
	r.has(0, 0)
}

func TestAReplayIsReadableWithoutCompression(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		if !strings.Contains(req.Header.Get("Accept-Encoding"), "gzip") {
			io.WriteString(w, "done")
			return
		}
		w.Header().Set("Content-Encoding", "gzip")
		z := gzip.NewWriter(w)
		io.WriteString(z, "done")
		z.Close()
	})

	first := request("k", "{}", "Accept-Encoding", "gzip")
	send(h, first)
	want(t, send(h, request("k", "{}")), 200, "done", true)
	if got := first.Header.Get("Accept-Encoding"); got != "gzip" {
		t.Errorf("outer middleware sees Accept-Encoding %q", got)
	}
}

func TestAnUndeclaredTrailerArrives(t *testing.T) {
	h := sqliteRig(t).serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "done")
		w.(http.Flusher).Flush()
		w.Header().Set(http.TrailerPrefix+"Sum", "4")
	})
	for range 2 {
		res, _ := overTCP(t, h, request("k", "{}")) //nolint:bodyclose // overTCP closes it
		if got := fmt.Sprint(res.Trailer); got != "map[Sum:[4]]" {
			t.Errorf("the trailers are %s", got)
		}
	}
}
