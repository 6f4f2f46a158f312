package endpoint_test

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/endpoint"
)

func TestARequestWhoseClientLeftEndsInTime(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		key                          string
		finishWithin, deadline, took time.Duration
		cause                        error
		failure                      string
	}{
		"finishes":  {"k", 9 * s, time.Hour, 5 * s, nil, ""},
		"no option": {"k", 0, time.Hour, 5 * s, nil, ""},
		"no key":    {"", 9 * s, time.Hour, s, nil, "no idempotency key"},
		"too long":  {"k", 2 * s, time.Hour, 3 * s, nil, "did not end within FinishWithin"},
		"deadline":  {"k", 9 * s, 2 * s, 2 * s, nil, "deadline exceeded"},
		"shutdown":  {"k", 9 * s, time.Hour, s, errors.New("shutting down"), "shutting down"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := sqliteRig(t)
				defer r.box.Ended(t.Context(), "shop.http")
				config := endpoint.Config{FinishWithin: c.finishWithin, Optional: true}
				h := r.serve(config, func(_ http.ResponseWriter, req *http.Request) {
					select {
					case <-req.Context().Done():
					case <-time.After(5 * s):
					}
				})

				client, leave := context.WithCancelCause(t.Context())
				time.AfterFunc(s, func() { leave(c.cause) })
				ctx, cancel := context.WithTimeout(client, c.deadline)
				defer cancel()
				began := time.Now()
				if send(h, request(c.key, "{}").WithContext(ctx)); time.Since(began) != c.took {
					t.Errorf("it took %s, want %s", time.Since(began), c.took)
				}

				if r.failed(c.failure); c.failure == "" {
					r.has(1, 1)
				} else {
					r.has(0, 0)
					r.logged(c.failure)
				}
			})
		})
	}
}

func TestAnAnswerDecidesTheCommitAndTheHistory(t *testing.T) {
	rollback := func(cause error) func(context.Context) {
		return func(ctx context.Context) { endpoint.Rollback(ctx, cause) }
	}

	for name, c := range map[string]struct {
		status, commits                       int
		header, value, trailer, body, failure string
		call                                  func(context.Context)
	}{
		"4xx":          {status: 404, call: rollback(io.EOF)},
		"5xx":          {status: 502, failure: "Bad Gateway"},
		"303":          {status: 303, header: "Location", value: "/orders/1", commits: 1},
		"307 away":     {status: 307, header: "Location", value: "https://files.invalid/1", commits: 1},
		"307 kept":     {status: 307, header: "Location", value: "/1", call: endpoint.KeepRefusal, commits: 1},
		"gRPC OK":      {status: 200, trailer: "0", commits: 1},
		"gRPC header":  {status: 200, header: "Grpc-Status", value: "14", failure: "UNAVAILABLE"},
		"gRPC trailer": {status: 200, trailer: "13", call: endpoint.KeepRefusal, failure: "INTERNAL"},
		"gRPC refusal": {status: 200, trailer: "9"},
		"gRPC kept":    {status: 200, trailer: "9", call: endpoint.KeepRefusal, commits: 1},
		"gRPC-Web": {
			status: 200, header: "Content-Type", value: "application/grpc-web+proto",
			body: "\x00\x00\x00\x00\x01a\x80\x00\x00\x00\x11grpc-status: 14\r\n", failure: "UNAVAILABLE",
		},
		"Rollback":     {status: 200, body: "errors", call: rollback(errors.New("no ledger")), failure: "no ledger"},
		"Rollback nil": {status: 200, body: "errors", call: rollback(nil)},
	} {
		t.Run(name, func(t *testing.T) {
			r := sqliteRig(t)
			want(t, send(r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
				w.Header().Set(cmp.Or(c.header, "Unused"), c.value)
				w.WriteHeader(c.status)
				io.WriteString(w, c.body)
				w.Header().Set(http.TrailerPrefix+"Grpc-Status", c.trailer)
				if c.call != nil {
					c.call(req.Context())
				}
			}), request("k", "{}")), c.status, c.body, false)
			r.has(c.commits, c.commits)
			r.failed(c.failure)
		})
	}
}

func TestAPanicIsOneFailure(t *testing.T) {
	r := sqliteRig(t)
	defer func() {
		if v := recover(); v != "no ledger" {
			t.Errorf("the server got the panic %v", v)
		}
		r.failed("panicked: no ledger")
	}()
	send(r.serve(endpoint.Config{}, func(http.ResponseWriter, *http.Request) { panic("no ledger") }), request("k", ""))
}

func TestARecoveryThatBeginsDuringARequestIsNoFailure(t *testing.T) {
	r := sqliteRig(t)
	var refusal error
	config := endpoint.Config{Admit: func(context.Context) error { return refusal }}
	wantProblem(t, send(r.serve(config, func(w http.ResponseWriter, _ *http.Request) {
		refusal = errors.New("recovering")
		w.WriteHeader(http.StatusInternalServerError)
	}), request("k", "{}")), 503)
	r.logged("status=503")
	r.failed("")
}
