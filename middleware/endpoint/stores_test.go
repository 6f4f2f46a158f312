package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOnEveryStore(t *testing.T) {
	tests := map[string]func(*testing.T, *rig){
		"a retry gets the first response":            retryIsReplayed,
		"a missing key is 400":                       missingKey,
		"a request in flight is 409":                 inFlight,
		"another request is 422":                     keyReused,
		"an erased response is 410":                  erased,
		"errors and panics free the key":             errorsFreeTheKey,
		"a kept refusal commits":                     keptRefusal,
		"a request that ends rolls back":             requestEnds,
		"redirect":                                   redirectIsFollowed,
		"abandoned":                                  abandonedRequestCommits,
		"a deadlock behind a status is retried":      deadlockIsRetried,
		"a violated constraint is the handler's":     constraintViolation,
		"the handler's locks wait longer":            handlerLocksWait,
		"no caller gets another's response":          callersStayApart,
		"a request without an optional key commits":  optionalKey,
		"responses follow a purge, rename or forget": responsesFollowClaims,
		"the largest response is stored whole":       largestResponse,
	}

	for store := range testkit.SampleMap(t, drivers) {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, store)
			for name, test := range tests {
				t.Run(name, func(t *testing.T) { test(t, newRig(t, d)) })
			}
			if store != "sqlite" {
				t.Run("without prepared statements", func(t *testing.T) { retryIsReplayed(t, newRig(t, d.unprepared(t))) })
			}
		})
	}
}

func retryIsReplayed(t *testing.T, r *rig) {
	want(t, send(r.shop(), request("k", `{"a":1}`)), 201, `1 alice {"a":1}`, false)

	again := send(r.start(t).shop(), request(`"k"`, `{ "a": 1 }`))
	want(t, again, 201, `1 alice {"a":1}`, true)
	if got := again.Header().Get("Location"); got != "/orders/1" {
		t.Errorf("Location is %q", got)
	}

	empty := r.serve(endpoint.Config{}, func(http.ResponseWriter, *http.Request) {})
	want(t, send(empty, request("empty", "")), 200, "", false)
	want(t, send(empty, request("empty", "")), 200, "", true)
	r.has(2, 2)
	r.saw("processed processed duplicate")
}

func missingKey(t *testing.T, r *rig) {
	w := send(r.serve(endpoint.Config{ProblemType: "https://shop.example/keys"}, r.created), request("", "{}"))
	wantProblem(t, w, 400)
	if !strings.Contains(w.Body.String(), `"type":"https://shop.example/keys"`) {
		t.Errorf("no link to the documentation: %s", w.Body)
	}
	r.has(0, 0)
}

func inFlight(t *testing.T, r *rig) {
	patient := *r.database
	patient.lockWait = time.Minute // a busy machine alone does not take that long
	r = patient.start(t)

	entered, release := make(chan struct{}), make(chan struct{})
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		close(entered)
		<-release
		r.created(w, req)
	})
	other := r.start(t)
	handlers := []http.Handler{h, other.shop()}
	if r.store == "sqlite" { // another process waits for the only write lock
		handlers = handlers[:1]
	}

	// After this request, the copies in the other process take the store's shortcut.
	want(t, send(other.shop(), request("earlier", "{}")), 201, "1 alice {}", false)

	first := sendLater(h, request("k", "{}"))
	<-entered
	began := time.Now()
	var copies sync.WaitGroup
	for i := range 10 * poolSize {
		copies.Go(func() { wantProblem(t, send(handlers[i%len(handlers)], request("k", "{}")), 409) })
	}
	copies.Wait()
	if took := time.Since(began); took >= r.lockWait {
		t.Errorf("the copies waited for %s, as long as LockWait", took)
	}

	close(release)
	want(t, <-first, 201, "1 alice {}", false)
	want(t, send(other.shop(), request("k", "{}")), 201, "1 alice {}", true)
	r.has(2, 2)
}

func keyReused(t *testing.T, r *rig) {
	h := r.shop()
	want(t, send(h, request("k", `{"a":1}`)), 201, `1 alice {"a":1}`, false)
	wantProblem(t, send(h, request("k", `{"a":2}`)), 422)
	want(t, send(h, request("k", `{"a":1}`)), 201, `1 alice {"a":1}`, true)
	r.has(1, 1)
	r.saw("processed conflict duplicate")
}

func erased(t *testing.T, r *rig) {
	h, key := r.shop(), strings.Repeat("k", 255) // stored as a hash
	send(h, request(key, "{}"))
	send(h, request(key, "{}", "Account", "bob"))

	if n, err := private.Of(r.responses).Erase(t.Context(), endpoint.Key("alice", key), note); n != 1 || err != nil {
		t.Errorf("erased %d: %v", n, err)
	}
	wantProblem(t, send(h, request(key, "{}")), 410)
	want(t, send(h, request(key, "{}", "Account", "bob")), 201, "2 bob {}", true)
	if n := r.runs.Load(); n != 2 {
		t.Errorf("%d runs", n)
	}
}

func errorsFreeTheKey(t *testing.T, r *rig) {
	for _, status := range []int{400, 409, 499, 500, 503} {
		h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", status) })
		want(t, send(h, request("k", "{}")), status, "no\n", false)
	}

	for _, value := range []any{"bug", http.ErrAbortHandler} {
		w := httptest.NewRecorder()
		func() {
			defer func() {
				if got := recover(); got != value || w.Body.Len() > 0 || len(w.Header()) > 0 {
					t.Errorf("recovered %v after %v %q", got, w.Header(), w.Body)
				}
			}()
			r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
				r.created(w, req)
				panic(value)
			}).ServeHTTP(w, request("k", "{}"))
		}()
	}
	r.has(0, 0)

	want(t, send(r.shop(), request("k", "[]")), 201, "8 alice []", false)
	r.saw("unclaimed unclaimed unclaimed failed failed failed failed processed")
}

func keptRefusal(t *testing.T, r *rig) {
	refuse := func(status int) http.Handler {
		return r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
			err := inbox.Savepoint(req.Context(), func(ctx context.Context) error {
				return errors.Join(r.joined(ctx, "INSERT INTO effects VALUES ('undone')"), errors.New("declined"))
			})
			endpoint.KeepRefusal(req.Context())
			http.Error(w, err.Error(), status)
		})
	}

	want(t, send(refuse(500), request("k", "{}")), 500, "declined\n", false)
	r.has(0, 0)
	want(t, send(refuse(402), request("k", "{}")), 402, "declined\n", false)
	want(t, send(r.shop(), request("k", "{}")), 402, "declined\n", true)
	r.has(1, 1)
}

func redirectIsFollowed(t *testing.T, r *rig) {
	mux := http.NewServeMux()
	mux.Handle("POST /orders/", r.shop())
	mux.Handle("POST /v1/orders", http.RedirectHandler("/orders", http.StatusPermanentRedirect))
	h := r.middleware(endpoint.Config{})(mux)
	post := func(path, body string) *httptest.ResponseRecorder {
		req := request("k", body)
		req.URL.Path, req.RequestURI = path, path
		return send(h, req)
	}

	for _, replayed := range []bool{false, true} {
		want(t, post("/v1/orders", "{}"), 308, "", false)
		want(t, post("/orders", "{}"), 307, "", false)
		want(t, post("/orders/", "{}"), 201, "1 alice {}", replayed)
	}
	want(t, post("/orders", "\ufeff{}"), 307, "", false)
	wantProblem(t, post("/orders", "[]"), 422)
	wantProblem(t, post("/orders/2", "{}"), 422)
	if r.runs.Load() != 1 {
		t.Errorf("the handler ran %d times", r.runs.Load())
	}

	h = r.shop() // a deploy has removed the redirect
	wantProblem(t, post("/orders", "{}"), 422)
	if n := testkit.Count(t, r.pool, "SELECT count(*) FROM effects"); n != 1 {
		t.Errorf("%d effects", n)
	}
}

func abandonedRequestCommits(t *testing.T, r *rig) {
	ctx, leave := context.WithCancel(t.Context())
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		leave()
		testkit.Must(t, r.joined(req.Context(), "INSERT INTO effects VALUES ('desk')"))
		r.created(w, req)
	})
	send(h, request("k", "{}").WithContext(ctx))
	want(t, send(h, request("k", "\ufeff{}")), 201, "1 alice {}", true) // which only the content print recognises
	r.has(2, 1)
}

func requestEnds(t *testing.T, r *rig) {
	shutdown := errors.New("the server shuts down")
	ctx, cancel := context.WithCancelCause(t.Context())
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		r.created(w, req)
		cancel(shutdown)
		<-req.Context().Done()
	})
	wantProblem(t, send(h, request("k", "{}").WithContext(ctx)), 503)

	ctx, cancel = context.WithCancelCause(t.Context())
	h = r.serve(endpoint.Config{Optional: true}, func(http.ResponseWriter, *http.Request) { cancel(nil) }) // it does not wait
	wantProblem(t, send(h, request("", "{}").WithContext(ctx)), 503)
	r.logged("no idempotency key")
	r.has(0, 0)
}

func deadlockIsRetried(t *testing.T, r *rig) {
	if r.store == "sqlite" {
		return // it has one writer
	}

	for name, c := range map[string]struct {
		exec   func(context.Context, string) error
		status int
	}{"joined-500": {r.joined, 500}, "direct-500": {r.direct, 500}, "direct-404": {r.direct, 404}, "direct-200": {r.direct, 200}} {
		var both sync.WaitGroup
		var failures atomic.Int64
		both.Add(2)

		h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
			ctx := req.Context()
			body, _ := io.ReadAll(req.Body)
			err := c.exec(ctx, "UPDATE stock SET n = n + 1 WHERE id = "+string(body))
			if inbox.Attempt(ctx) == 1 {
				both.Done()
				both.Wait()
				err = c.exec(ctx, "UPDATE stock SET n = n + 1 WHERE id = 3 - "+string(body))
			}
			if err != nil {
				failures.Add(1)
				w.Header().Set("Stale", "yes")
				req.Header.Set("Stale", "yes")
				http.Error(w, "stale", c.status)
				return
			}
			fmt.Fprintf(w, "%s%s%s", body, w.Header().Get("Stale"), req.Header.Get("Stale"))
		})

		one, two := sendLater(h, request(name+"1", "1")), sendLater(h, request(name+"2", "2"))
		want(t, <-one, 200, "1", false)
		want(t, <-two, 200, "2", false)
		if failures.Load() == 0 {
			t.Errorf("%s: there was no deadlock", name)
		}
	}
	r.has(8, 8)
}

func constraintViolation(t *testing.T, r *rig) {
	testkit.Exec(t, r.pool, "INSERT INTO orders VALUES ('lamp')")
	for _, exec := range []func(context.Context, string) error{r.joined, r.direct} {
		for _, status := range []int{409, 500} {
			h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
				if exec(req.Context(), "INSERT INTO orders VALUES ('lamp')") != nil {
					http.Error(w, "exists", status)
				}
			})
			want(t, send(h, request("k", "{}")), status, "exists\n", false)
		}
	}
	r.has(0, 0)
	r.saw("unclaimed failed unclaimed failed")
}

func handlerLocksWait(t *testing.T, r *rig) {
	if drivers[r.store] != "postgres" {
		return // the limit of the claim is that of one statement
	}

	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		if err := r.direct(req.Context(), "SELECT 1 / (current_setting('lock_timeout') = '10s')::int"); err != nil {
			http.Error(w, "lock_timeout is not LockWait", http.StatusInternalServerError)
		}
	})
	want(t, send(h, request("k", "{}")), 200, "", false)
	want(t, send(h, request("shortcut", "{}")), 200, "", false)
}

// callersStayApart draws callers and keys from pieces that could run together, or be equal for a database.
func callersStayApart(t *testing.T, r *rig) {
	pieces := []string{"a", "A", "/", "%2F", "%", " a", "a ", "sha256:", `\`, "'", strings.Repeat("x", 100)}
	random := rand.New(rand.NewPCG(40, 1))
	draw := func(from []string) string {
		text := ""
		for range 1 + random.IntN(2) {
			text += from[random.IntN(len(from))]
		}
		return text
	}

	pairs := [][2]string{
		{"a/b", "c"}, {"a", "b/c"}, {"a%2Fb", "c"}, {"a", "k"}, {"A", "k"}, {"á", "k"}, {"a ", "k"}, {"a", "k "}, {"a\xff", "k"}, {"a\xfe", "k"},
	}
	for range testkit.Size(40, 2000) {
		pairs = append(pairs, [2]string{draw(append(pieces, "\x00", "é")), draw(pieces)})
	}
	pairs = append(pairs, pairs...)
	random.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })

	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, req *http.Request) {
		fmt.Fprint(w, account(req), "|", req.Header.Get("Idempotency-Key"))
	})
	seen := map[[2]string]bool{}
	for _, p := range pairs {
		quoted := `"` + strings.ReplaceAll(p[1], `\`, `\\`) + `"`
		want(t, send(h, request(quoted, "{}", "Account", p[0])), 200, p[0]+"|"+quoted, seen[p])
		seen[p] = true
	}
	r.has(len(seen), len(seen))
}

func optionalKey(t *testing.T, r *rig) {
	h := r.serve(endpoint.Config{Optional: true}, r.created)
	want(t, send(h, request("", "{}", "Account", "")), 201, "1  {}", false)
	want(t, send(h, request("", "{}")), 201, "2 alice {}", false)
	want(t, send(h, request("k", "{}")), 201, "3 alice {}", false)
	want(t, send(h, request("k", "{}")), 201, "3 alice {}", true)

	h = r.serve(endpoint.Config{Optional: true}, http.NotFound)
	want(t, send(h, request("", "{}")), 404, "404 page not found\n", false)
	r.has(3, 1)
}

func responsesFollowClaims(t *testing.T, r *rig) {
	ctx, h := t.Context(), r.shop()
	send(h, request("old", "{}"))
	send(r.serve(endpoint.Config{Name: "admin"}, r.created), request("old", "{}"))
	cutoff := r.tick()
	r.tick()
	send(h, request("new", "{}"))

	for _, dry := range []bool{true, false} {
		r.has(3, 3)
		_, err := r.box.Purge(ctx, "shop.http", inbox.PurgeOptions{Keep: time.Nanosecond, Until: cutoff, DryRun: dry})
		testkit.Must(t, err)
	}
	r.has(3, 2)
	want(t, send(h, request("new", "{}")), 201, "3 alice {}", true)

	_, err := private.Of(r.box).Forget(ctx, inbox.Claim{Consumer: "shop.http", Key: "alice/new"}, note)
	testkit.Must(t, err)
	want(t, send(h, request("new", "[]")), 201, "4 alice []", false)

	_, err = r.box.Rename(ctx, "shop.http", "api", note)
	testkit.Must(t, err)
	want(t, send(r.serve(endpoint.Config{Name: "api"}, r.created), request("new", "[]")), 201, "4 alice []", true)
}

// tick waits until the database's clock has advanced by more than its coarsest unit.
func (r *rig) tick() (now time.Time) {
	began, err := r.box.Clock(r.t.Context())
	testkit.Must(r.t, err)
	testkit.Until(r.t, "the clock", func() bool {
		now, _ = r.box.Clock(r.t.Context())
		return now.Sub(began) > 2*time.Millisecond
	})
	return now
}

func largestResponse(t *testing.T, r *rig) {
	body := strings.Repeat("\x00\xff'\\", 1<<18)
	h := r.serve(endpoint.Config{}, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) })
	send(h, request("k", "{}"))
	if w := send(h, request("k", "{}")); w.Body.String() != body {
		t.Errorf("status %d with %d bytes", w.Code, w.Body.Len())
	}
	r.saw("processed duplicate")
}
