package endpoint_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestDeclaringAKeyAndAFingerprintKeepsStoredResponses(t *testing.T) {
	r := sqliteRig(t)
	want(t, send(r.shop(), request("old", "a 1")), 201, "1 alice a 1", false)
	testkit.Exec(t, r.pool, "UPDATE processed_messages SET content_print = NULL") // as earlier releases leave it
	want(t, send(r.shop(), request("old", "a 1")), 201, "1 alice a 1", true)

	h := r.serve(endpoint.Config{
		Key:         "header:Idempotency-Key, header:x-idempotency-key",
		Fingerprint: func(_ *http.Request, body []byte) []byte { return body[:1] },
	}, r.created)
	want(t, send(h, request(`"old"`, "a 1")), 201, "1 alice a 1", true)

	want(t, send(h, request("", "a 1", "X-Idempotency-Key", "new")), 201, "2 alice a 1", false)
	want(t, send(h, request("", "a 2", "X-Idempotency-Key", "new")), 201, "2 alice a 1", true)
	wantProblem(t, send(h, request("new", "b 1")), 422)
	want(t, send(r.shop(), request("new", "a 1")), 201, "2 alice a 1", true)
	r.has(2, 2)
}

func TestAnUnreadableKeyIsRefusedEvenIfOptional(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{Key: "header:Id, json:/id", Optional: true}, r.created)
	twice := request("", "{}")
	twice.Header["Id"] = []string{"1", "2"}
	wantProblem(t, send(h, twice), 400)
	r.failed("malformed or repeated")
	wantProblem(t, send(h, request("", `{"id":1,"id":2}`)), 400)
	r.logged("no usable idempotency key")

	want(t, send(h, request("", "{}")), 201, "1 alice {}", false)
	r.has(1, 0)
}

func TestAKeyFuncSeesAParsedFormAndCanSkip(t *testing.T) {
	r := sqliteRig(t)
	h := r.serve(endpoint.Config{KeyFunc: inbox.KeyFunc("sid", func(m inbox.Message) (string, error) {
		form, err := url.ParseQuery(string(m.Body()))
		if form.Has("ping") {
			return "", inbox.Skip
		}
		return form.Get("sid"), err
	})}, r.created)

	for _, replayed := range []bool{false, true} {
		req := request("", "sid=7", "Content-Type", "application/x-www-form-urlencoded")
		testkit.Must(t, req.ParseForm())
		want(t, send(h, req), 201, "1 alice ", replayed)
	}
	want(t, send(h, request("", "ping")), 204, "", false)
}

func TestAnUndeclaredKeyHeaderIsLoggedOnce(t *testing.T) {
	r := sqliteRig(t)
	for name, warnings := range map[string]int{
		"X-Idempotency-Key": 1, "Webhook-Id": 1, "X-Github-Delivery": 1, "X-Request-Id": 0, "X-Trace-Id": 0,
	} {
		h := r.serve(endpoint.Config{Optional: true}, r.created)
		send(h, request("", "{}", name, "k"))
		send(h, request("", "{}", name, "k"))
		if n := r.log.Count("header:" + name); n != warnings {
			t.Errorf("%d warnings of %s", n, name)
		}
	}
	r.logged("to Key in endpoint.Config")
}

func TestAWrongRuleOrTimeIsRefusedAtStart(t *testing.T) {
	r := sqliteRig(t)
	_, err := r.responses.Middleware(t.Context(), r.box, endpoint.Config{Key: "Webhook-Id", FinishWithin: -1})
	testkit.Says(t, fmt.Sprint(err), "header:Webhook-Id", "FinishWithin")
}
