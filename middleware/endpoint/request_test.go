package endpoint_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestMalformedKeysAndUnknownCallersAreRefused(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{Optional: true}, r.created)

	long := strings.Repeat("k", 256)
	for _, values := range [][]string{
		{""}, {" "}, {`""`}, {`" "`}, {`"open`}, {`"a"b`}, {`"a", "b"`}, {`"a\b"`}, {`"a\`}, {"é"}, {"a\tb"}, {"\xff"},
		{long}, {`"` + long + `"`}, {"a", "a"},
	} {
		req := request("", "{}")
		req.Header["Idempotency-Key"] = values
		wantProblem(t, send(h, req), 400)
	}
	wantProblem(t, send(h, request("k", "{}", "Account", "")), 403)
	wantProblem(t, send(h, request("k", "{}", "Account", " ")), 403)

	req := request("k", "{}")
	req.Body = io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))
	wantProblem(t, send(h, req), 400)
	r.saw("")

	want(t, send(h, request(`a"\`, "{}")), 201, "1 alice {}", false)
	want(t, send(h, request(` "a\"\\" `, "{}")), 201, "1 alice {}", true)
}

func TestATokenIsNoCaller(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{Caller: func(r *http.Request) string { return r.Header.Get("Authorization") }}, r.created)
	wantProblem(t, send(h, request("k", "{}", "Authorization", "Bearer s3cret")), 500)
	r.logged("return the ID of the account")
	r.logged("status=500")
	if r.log.Count("s3cret") > 0 {
		t.Error("the log has the token")
	}
}

func TestSafeMethodsPassThrough(t *testing.T) {
	r := sqliteRig(t)
	for _, method := range []string{"GET", "HEAD", "OPTIONS", "TRACE", "PUT", "PATCH", "DELETE"} {
		w := send(r.middleware(endpoint.Config{})(http.NotFoundHandler()), httptest.NewRequest(method, "/orders", nil))
		if safe := !slices.Contains([]string{"PUT", "PATCH", "DELETE"}, method); safe != (w.Code == http.StatusNotFound) {
			t.Errorf("%s without a key: %d", method, w.Code)
		}
	}
	r.saw("")
}

func upload(file string) (contentType, body string) {
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	part, _ := w.CreateFormFile("photo", "lamp.jpg")
	io.WriteString(part, file)
	w.Close()
	return w.FormDataContentType(), b.String()
}

func TestARetryMayBeEncodedAnew(t *testing.T) {
	const json, form, text = "application/json", "application/x-www-form-urlencoded", "text/plain"
	type sent struct{ line, kind, body string }
	file := func(content string) sent {
		kind, body := upload(content)
		return sent{"POST /a", kind, body}
	}
	fields := func(pairs ...any) sent {
		const part = "--b\r\nContent-Disposition: form-data; name=%q\r\nContent-Type: application/json\r\n\r\n%s\r\n"
		return sent{"POST /a", "multipart/form-data; boundary=b", fmt.Sprintf(part+part+"--b--", pairs...)}
	}
	cut := func(s sent, tail string) sent {
		s.body = s.body[:len(s.body)-len("--\r\n")] + tail
		return s
	}

	r, lamp := sqliteRig(t), file("lamp")
	routed := http.StripPrefix("/", r.shop())
	h := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if strings.HasPrefix(req.URL.Path, "/v") {
			req.URL.Path = req.URL.Path[len("/v1"):]
		}
		if req.URL.Path == "/parsed" { // as middleware against CSRF does
			req.FormValue("token")
		}
		routed.ServeHTTP(w, req)
	})
	parsed := func(s sent) sent { return sent{"POST /parsed", s.kind, s.body} }

	for i, c := range []struct {
		first, second sent
		same          bool
	}{
		{sent{"POST /a", json, `{"a":1,"b":"é"}`}, sent{"POST /a", "Application/JSON; charset=utf-8", `{"b":"\u00e9", "a":1}`}, true},
		{sent{"POST /a", "application/x+json", `[1,2]`}, sent{"POST /a", "application/x+json", "[1, 2]\n"}, true},
		{sent{"POST /a?x=1&y=a+b", "", ""}, sent{"POST http://shop/a?y=a%20b&x=1", "", ""}, true},
		{sent{"POST /a", form, "x=1&y=2"}, sent{"POST /a", form, "y=2&x=1"}, true},
		{lamp, file("lamp"), true},
		{sent{"POST /~a%2fb", "", ""}, sent{"POST /%7Ea%2Fb", "", ""}, true},
		{fields("x", "1", "y", "[1,2]"), fields("y", "[1, 2]", "x", "1"), true},
		{parsed(lamp), parsed(file("lamp")), true},

		{sent{"POST /a", "", ""}, sent{"PUT /a", "", ""}, false},
		{sent{"POST /a", "", ""}, sent{"POST /b", "", ""}, false},
		{sent{"POST /v1/a", "", ""}, sent{"POST /v2/a", "", ""}, false},
		{sent{"POST /a/b", "", ""}, sent{"POST /a%2Fb", "", ""}, false},
		{sent{"POST /a?x=1&x=2", "", ""}, sent{"POST /a?x=2&x=1", "", ""}, false},
		{sent{"POST /a?x=1;", "", ""}, sent{"POST /a?x=2;", "", ""}, false},
		{sent{"POST /a?x=1", "", "2"}, sent{"POST /a?x=12", "", ""}, false},
		{sent{"POST /a", json, `[9007199254740993]`}, sent{"POST /a", json, `[9007199254740992]`}, false},
		{sent{"POST /a", json, `{"a":1`}, sent{"POST /a", json, `{"a":2`}, false},
		{sent{"POST /a", json, `{}`}, sent{"POST /a", "application/merge-patch+json", `{}`}, false},
		{sent{"POST /a", text, `[1,2]`}, sent{"POST /a", text, `[1, 2]`}, false},
		{lamp, file("desk"), false},
		{fields("x", "1", "x", "2"), fields("x", "2", "x", "1"), false},
		{fields("x", "1", "y", "2"), fields("y", "1", "x", "2"), false},
		{cut(lamp, "\r\nx"), cut(lamp, "\r\ny"), false},
		{parsed(lamp), parsed(file("desk")), false},
		{sent{"POST /parsed", form, "x=1"}, sent{"POST /parsed", form, "x=2"}, false},
	} {
		var statuses []int
		for _, s := range []sent{c.first, c.second} {
			method, target, _ := strings.Cut(s.line, " ")
			req := httptest.NewRequest(method, target, strings.NewReader(s.body))
			req.Header = request(fmt.Sprint(i), "", "Content-Type", s.kind).Header
			statuses = append(statuses, send(h, req).Code)
		}
		if want := map[bool]int{true: 201, false: 422}[c.same]; statuses[0] != 201 || statuses[1] != want {
			t.Errorf("%q, then %q: %v, want %d", c.first, c.second, statuses, want)
		}
	}
}

func TestARetryMayBeCompressedAnew(t *testing.T) {
	h := sqliteRig(t).serve(endpoint.Config{MaxBody: 100}, func(http.ResponseWriter, *http.Request) {})
	post := func(key, body string, at int64) *httptest.ResponseRecorder {
		var b strings.Builder
		w := gzip.NewWriter(&b)
		w.ModTime = time.Unix(at, 0)
		io.WriteString(w, body)
		w.Close()
		return send(h, request(key, b.String(), "Content-Encoding", "gzip"))
	}

	key, large := strings.Repeat("k", 255), strings.Repeat("a", 200)
	want(t, post(key, "[1,2]", 1), 200, "", false)
	want(t, post(key, "[1, 2]", 2), 200, "", true)
	wantProblem(t, post(key, "[2,1]", 1), 422)
	want(t, post("large", large+"1", 1), 200, "", false)
	wantProblem(t, post("large", large+"2", 1), 422)
}

// A retry during a deploy is compared with what the old release has stored.
func TestStoredFormsNeverChange(t *testing.T) {
	r := sqliteRig(t)
	h, got := r.shop(), ""
	kind, body := upload("lamp")
	for i, req := range []*http.Request{
		request("0", `{"a":1}`), request("1", "a=1", "Content-Type", "application/x-www-form-urlencoded"),
		request("2", body, "Content-Type", kind), request("3", "lamp", "Content-Type", "text/plain"),
	} {
		send(h, req)
		var fingerprint, header []byte
		row := r.pool.QueryRow("SELECT fingerprint, header FROM sekali_responses WHERE message_key = ?", fmt.Sprint("alice/", i))
		testkit.Must(t, row.Scan(&fingerprint, &header))
		if got += fmt.Sprintf("%x ", fingerprint); string(header) != "0Location=\n+Location=%2Forders%2F1\n" {
			t.Errorf("the stored header is %q", header)
		}
	}

	const stored = "0102a53b3bafe97585116ee80d7b6ccdc3 013b91e337fa54df7c07dec958aa548c56 " +
		"01ce6903f70697ce8bd556b1e84953c1f5 013a19ae6362958831b879dbbf3024df79 "
	if got != stored {
		t.Errorf("the fingerprints are %q", got)
	}
}

func TestABodyThatWasReadOutsideIsRefused(t *testing.T) {
	r, req := sqliteRig(t), request("k", "{}")
	io.ReadAll(req.Body)
	wantProblem(t, send(r.shop(), req), 500)
	r.logged("restore r.Body")
	r.failed("outer middleware has read")
}

func TestUploadsLeaveNoFiles(t *testing.T) {
	r, dir := sqliteRig(t), t.TempDir()
	t.Setenv("TMPDIR", dir)
	files := func() int {
		entries, _ := os.ReadDir(dir)
		return len(entries)
	}

	kind, body := upload("lamp")
	want(t, send(r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		fmt.Fprint(w, req.ParseMultipartForm(1), files())
	}), request("k", body, "Content-Type", kind)), 200, "<nil> 1", false)
	if files() != 0 {
		t.Error("a temporary file is left")
	}
}

// endless counts what was read of it.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	if e.read += len(p); e.read > 64<<20 {
		return 0, errors.New("the test ends here")
	}
	return len(p), nil
}

func TestOversizeIsRefusedWithBoundedMemory(t *testing.T) {
	const mebibyte = 1 << 20
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) { io.Copy(w, new(endless)) })
	refused := func(what string, req *http.Request, status int, limit uint64) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		wantProblem(t, send(h, req), status)
		runtime.ReadMemStats(&after)
		if n := after.TotalAlloc - before.TotalAlloc; n > limit {
			t.Errorf("%s: %d bytes were allocated", what, n)
		}
	}

	for length, read := range map[int64]int{-1: mebibyte + 1, 1 << 40: 0} {
		req, body := request("k", ""), new(endless)
		req.Body, req.ContentLength = io.NopCloser(body), length
		if refused("body", req, 413, 8*mebibyte); body.read != read {
			t.Errorf("with Content-Length %d, %d bytes were read", length, body.read)
		}
	}
	refused("key", request(`"`+strings.Repeat("k", 8*mebibyte)+`"`, "{}"), 400, mebibyte)
	r.saw("")

	refused("response", request("k", "{}"), 500, 8*mebibyte)
	h = r.serve(endpoint.Config{MaxResponse: 10}, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Name", "too long") })
	refused("header", request("k", "{}"), 500, mebibyte)
	r.logged("raise Config.MaxResponse")
	r.has(0, 0)

	parts := strings.Repeat("--b\r\n\r\n\r\n", 2000) + "--b--"
	refused("parts", request("k", parts, "Content-Type", "multipart/mixed; boundary=b"), 500, 8*mebibyte)

	want(t, send(r.serve(endpoint.Config{MaxBody: 2}, r.created), request("k", "{}")), 201, "4 alice {}", false)
}

func TestNestedMiddlewareSharesTheClaim(t *testing.T) {
	r := sqliteRig(t)
	outer := r.middleware(endpoint.Config{Optional: true})
	h := outer(r.shop())
	want(t, send(h, request("k", "{}")), 201, "1 alice {}", false)
	want(t, send(h, request("k", "{}")), 201, "1 alice {}", true)
	wantProblem(t, send(h, request("", "{}")), 400)
	wantProblem(t, send(outer(r.serve(endpoint.Config{MaxBody: 1}, r.created)), request("large", "{}")), 413)

	narrower := r.serve(endpoint.Config{Caller: func(*http.Request) string { return "alice's clerk" }}, r.created)
	wantProblem(t, send(outer(narrower), request("other", "{}")), 500)
	r.logged("wrap each route once")
	r.failed("another idempotent middleware")
	r.has(1, 1)
}

func TestAPausedEndpointIsUnavailable(t *testing.T) {
	r := sqliteRig(t)
	r.shop()
	_, err := r.box.Change(t.Context(), "shop.http", inbox.Change{Paused: new(true)}, note)
	testkit.Must(t, err)

	wantProblem(t, send(r.shop(), request("k", "{}")), 503)
	r.logged("an operator paused")
	r.failed("")
	r.has(0, 0)
}

// A probe that fails would take the instance from the load balancer.
func TestASlowRequestIsNoStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := sqliteRig(t)
		want(t, send(r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(30 * time.Second)
			fmt.Fprint(w, r.box.Ready())
		}), request("k", "{}")), 200, "<nil>", false)
		r.box.Ended(t.Context(), "shop.http")
	})
}
