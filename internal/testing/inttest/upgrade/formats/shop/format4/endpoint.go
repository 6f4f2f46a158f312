package format4

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// Caller makes all requests. Its ID is escaped in keys.
const Caller = "north/100%"

// Request is a POST with an idempotency key.
type Request struct{ Key, MediaType, Body string }

// Requests has one for each way to compare bodies, one that is refused for good, and one whose response is erased.
var Requests = []Request{
	{"json", "application/json", `{"item":"kopi ☕","price":1.50}`},
	{"form", "application/x-www-form-urlencoded", "price=1.50&item=kopi"},
	{"multipart", "multipart/form-data; boundary=b", "--b\r\nContent-Disposition: form-data; name=f\r\n\r\nkopi\r\n--b--"},
	{"bytes", "application/octet-stream", "\xff\x00'\\"},
	{"declined", "text/plain", "no money"},
	{"erased", "text/plain", "a secret"},
}

// ResponseHeader is in each response.
var ResponseHeader = http.Header{"Location": {"/orders/1?a=%20"}, "Link": {"<first>", "<second ☕>"}}

// addEndpoint adds a handler that answers with the body of the request.
func (s *Service) addEndpoint() {
	idempotent := s.App.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return Caller }})
	s.endpoint = idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key, status := r.Header.Get("Idempotency-Key"), http.StatusCreated
		if err := s.apply(r.Context(), Event{Name: "POST " + key}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		if key == "declined" {
			endpoint.KeepRefusal(r.Context())
			status = http.StatusPaymentRequired
		}

		maps.Copy(w.Header(), ResponseHeader)
		w.WriteHeader(status)
		io.Copy(w, r.Body)
	}))
}

// Post returns the response of the running instance.
func (s *Service) Post(r Request) *httptest.ResponseRecorder {
	req := httptest.NewRequestWithContext(s.t.Context(), http.MethodPost, "/orders?b=2&a=1", strings.NewReader(r.Body))
	req.Header.Set("Idempotency-Key", r.Key)
	req.Header.Set("Content-Type", r.MediaType)

	res := httptest.NewRecorder()
	s.endpoint.ServeHTTP(res, req)
	return res
}
