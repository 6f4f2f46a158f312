package calls_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Each seed draws a handler and its faults. No request may take effect twice, a finished call must have had all its
// effects, and a handler that has declared enough must finish without an operator.
func TestModelOfCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	checkModel(t, 0, 200, false)
}

// With MayRepeat, every call must finish with all its effects. Only a fault may repeat one, and not even that if the
// handler has declared enough.
func TestModelOfCallsThatMayRepeat(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	checkModel(t, 0, 100, true)
}

func checkModel(t *testing.T, firstSeed, seeds uint64, mayRepeat bool) {
	r := newRig(t, "sqlite", courier.Config{})
	finished, faulty := 0, 0
	for seed := firstSeed; seed < firstSeed+seeds; seed++ {
		w := drawWorld(r, seed)
		w.handler.MayRepeat = mayRepeat
		w.handler.Remembers = w.handler.Remembers && (!mayRepeat || seed%2 == 0)
		err := w.run()
		if problem := w.judge(err); problem != "" {
			t.Errorf("seed %d: %s\n%+v\n%s", seed, problem, w.handler, strings.Join(w.history, "\n"))
		}
		if w.faults > 0 {
			faulty++
			if err == nil {
				finished++
			}
		}
	}

	t.Logf("%d calls, %d with faults, %d of those finished", seeds, faulty, finished)
	if finished < faulty/3 || faulty < int(seeds)/2 {
		t.Error("the draws prove too little")
	}
}

// keyStyle is how a drawn handler gives its requests their keys.
type keyStyle string

const (
	noKey         keyStyle = "none"
	stepKey       keyStyle = "Step"
	stepKeyByHand keyStyle = "Key of a Step"
	sdkKey        keyStyle = "random"
	sdkKeyPerTry  keyStyle = "random in each retry"
	sdkKeyInStep  keyStyle = "random in a Step"
	ownKey        keyStyle = "stable, not declared"
	declaredKey   keyStyle = "StableKey"
)

// drawnHandler describes a handler and its configuration.
type drawnHandler struct {
	Requests []string // what it has to charge
	Keys     keyStyle

	OneEndpoint bool
	Timestamps  bool // each body is new
	Shuffles    bool // the order of requests changes
	SkipsDone   bool // it leaves out what the provider has already charged
	GoesOn      bool // after an error, to the next request
	Retries     bool // its client does, once

	Remembers, Find, OneRequest, OnlyTransport, MayRepeat bool
}

// world is one call, its provider and its processes.
type world struct {
	*rig

	rand    *rand.Rand
	key     string
	handler drawnHandler
	service *inbox.Inbox

	answers map[string]string // of the provider, by key
	charges map[string]int
	keys    map[string]bool // that the call has had
	clock   int
	crashed *snapshot

	faults     int
	forgot     bool
	requests   int    // that the handler has sent
	waited     bool   // although no request was within its Timeout
	otherFinal string // a request that got the answer of another one, in the last attempt
	history    []string
}

// snapshot is the row of a call at the moment of a crash.
type snapshot struct {
	journal                     []byte
	first, keyUntil, searchable any
}

const (
	maxFaults   = 4
	maxAttempts = 12
)

func drawWorld(r *rig, seed uint64) *world {
	random := rand.New(rand.NewPCG(seed, 0))
	one := func(of int) bool { return random.IntN(of) == 0 }
	styles := []keyStyle{noKey, stepKey, stepKeyByHand, sdkKey, sdkKeyPerTry, sdkKeyInStep, ownKey, declaredKey}

	h := drawnHandler{
		Requests: []string{"deposit", "rent", "fee"}[:1+random.IntN(3)], Keys: styles[random.IntN(len(styles))],
		OneEndpoint: !one(3), Timestamps: one(3), Shuffles: one(2), SkipsDone: one(3), GoesOn: one(3), Retries: one(3),
		Remembers: !one(6), Find: one(4), OnlyTransport: one(2),
	}
	h.OneRequest = len(h.Requests) == 1 && one(2)

	return &world{
		rig: r, rand: random, key: fmt.Sprint("seed-", seed), handler: h,
		answers: make(map[string]string), charges: make(map[string]int), keys: make(map[string]bool),
	}
}

func (w *world) notef(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf(format, args...))
}

// fault reports whether something goes wrong now.
func (w *world) fault(oneIn int) bool {
	if w.faults >= maxFaults || w.rand.IntN(oneIn) != 0 {
		return false
	}
	w.faults++
	return true
}

// start begins a new process, whose first message needs a request or none.
func (w *world) start() {
	h := w.handler
	c := calls.Config{Timeout: time.Hour, StableKey: h.Keys == declaredKey, OneRequest: h.OneRequest, OnlyTransport: h.OnlyTransport}
	c.MayRepeat = h.MayRepeat
	if h.Remembers {
		c.Remembers = 24 * time.Hour
	}
	if h.Find {
		c.Find = w.find
	}
	w.service = w.process(c)

	early := w.rand.IntN(2) == 0
	w.notef("a process starts; its first message returns early: %t", early)
	_, err := w.service.Do(w.Context(), inbox.Claim{Consumer: consumer, Key: uuid.NewString()}, func(ctx context.Context) error {
		if early {
			return nil
		}
		return w.send(ctx, "/ping", calls.Key(ctx), "", "")
	})
	testkit.Must(w, err)
}

// run delivers the message until it is settled or has no attempts left.
func (w *world) run() (err error) {
	w.start()
	for range maxAttempts {
		var out inbox.Outcome
		before := w.requests
		out, err = w.service.Do(w.Context(), inbox.Claim{Consumer: consumer, Key: w.key}, w.handle)
		w.notef("-> %v", err)
		w.waited = w.waited || out == inbox.Later && w.requests == before

		switch s := w.crashed; {
		case s != nil:
			w.crashed = nil
			w.update("state = 'open', answer = ?, first_at = ?, key_until = ?, searchable = ?", s.journal, s.first, s.keyUntil, s.searchable)
			w.start()
		case err == nil, errors.Is(err, calls.ErrUncertain):
			return err
		}

		if w.handler.Remembers && w.fault(12) {
			w.notef("two days pass")
			w.forgot = true
			clear(w.answers)
			w.update("first_at = first_at - ?1, key_until = key_until - ?1", (48 * time.Hour).Milliseconds())
		}
		w.update("until_at = coalesce(first_at, until_at)") // Timeout passes
	}
	return err
}

func (w *world) update(set string, args ...any) {
	_, err := w.db.ExecContext(w.Context(), "UPDATE sekali_calls SET "+set+" WHERE message_key = '"+w.key+"'", args...)
	testkit.Must(w, err)
}

// crash keeps the row as it is now. Nothing that the process does afterwards counts.
func (w *world) crash() error {
	w.notef("the process is killed")
	w.crashed = new(snapshot)
	s := w.crashed
	testkit.Must(w, w.db.QueryRowContext(w.Context(), "SELECT answer, first_at, key_until, searchable FROM sekali_calls WHERE message_key = ?", w.key).
		Scan(&s.journal, &s.first, &s.keyUntil, &s.searchable))
	return errors.New("killed")
}

func (w *world) handle(ctx context.Context) error {
	h := w.handler
	w.otherFinal = ""
	rows, err := w.ledger.List(w.Context(), calls.Filter{Key: w.key})
	testkit.Must(w, err)
	w.keys[rows[0].CallKey] = true

	switch {
	case w.fault(8):
		return w.crash()
	case w.fault(12):
		return errors.New("a failure before the first request")
	}

	requests := append([]string{}, h.Requests...)
	if h.Shuffles {
		w.rand.Shuffle(len(requests), func(i, j int) { requests[i], requests[j] = requests[j], requests[i] })
	}

	var failed error
	for _, name := range requests {
		if h.SkipsDone && w.charges[name] > 0 {
			continue
		}
		if failed = errors.Join(failed, w.charge(ctx, name)); failed != nil && !h.GoesOn || w.crashed != nil {
			return failed
		}
	}

	if failed == nil && w.fault(8) {
		return w.crash()
	}
	return failed
}

// charge is the handler's client.
func (w *world) charge(ctx context.Context, name string) error {
	h := w.handler
	path, key := "/charges", ""
	if !h.OneEndpoint {
		path += "/" + name
	}

	switch h.Keys {
	case stepKey:
		ctx = calls.Step(ctx, name)
	case stepKeyByHand:
		key = calls.Key(calls.Step(ctx, name))
	case sdkKeyInStep:
		ctx, key = calls.Step(ctx, name), uuid.NewString()
	case sdkKey, sdkKeyPerTry:
		key = uuid.NewString()
	case ownKey, declaredKey:
		key = w.key + "/" + name
	case noKey:
	}

	try := func() error {
		body := name
		if w.clock++; h.Timestamps {
			body = fmt.Sprint(name, " at ", w.clock)
		}
		return w.send(ctx, path, key, body, name)
	}

	err := try()
	if err == nil || !h.Retries || w.crashed != nil {
		return err
	}
	if h.Keys == sdkKeyPerTry {
		key = uuid.NewString()
	}
	return try()
}

func (w *world) send(ctx context.Context, path, key, body, wanted string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://provider.invalid"+path, strings.NewReader(body))
	testkit.Must(w, err)
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}

	res, err := calls.Transport{Base: w}.RoundTrip(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	testkit.Must(w, err)

	switch res.StatusCode {
	case http.StatusOK:
		if string(answer) != wanted {
			w.otherFinal = wanted
		}
		return nil
	case http.StatusTooManyRequests:
		return calls.NotMade(errors.New("too many requests"))
	}
	return fmt.Errorf("status %d", res.StatusCode)
}

// RoundTrip is the provider. If it remembers keys, it answers a known one as before, whatever the request says.
func (w *world) RoundTrip(req *http.Request) (*http.Response, error) {
	respond := func(status int, body string) (*http.Response, error) {
		return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(body))}, nil
	}
	body, err := io.ReadAll(req.Body)
	testkit.Must(w, err)
	if req.URL.Path == "/ping" {
		return respond(http.StatusOK, "")
	}

	w.requests++
	fault, acts := "", true
	if w.fault(2) {
		fault = []string{"lost", "lost", "500", "kill", "429", "unreachable"}[w.rand.IntN(6)]
		acts = fault != "429" && fault != "unreachable" && w.rand.IntN(4) != 0
	}

	key := req.Header.Get("Idempotency-Key")
	answer, known := w.answers[key]
	if acts && !known {
		answer, _, _ = strings.Cut(string(body), " ")
		w.charges[answer]++
		if w.handler.Remembers {
			w.answers[key] = answer
		}
	}
	w.notef("%s %q with key %q: known %t, acts %t, fault %q", req.URL.Path, body, key, known, acts, fault)

	switch fault {
	case "lost":
		return nil, errors.New("the connection broke")
	case "kill":
		return nil, w.crash()
	case "unreachable":
		return nil, calls.NotMade(errors.New("no connection"))
	case "500":
		return respond(http.StatusInternalServerError, "")
	case "429":
		return respond(http.StatusTooManyRequests, "")
	}
	return respond(http.StatusOK, answer)
}

// find searches by the order, and so sees all requests of the call.
func (w *world) find(context.Context, string) (*message.Message, error) {
	w.notef("Find sees %v", w.charges)
	switch len(w.charges) {
	case 0:
		return nil, nil
	case len(w.handler.Requests):
		w.otherFinal = ""
		return message.NewMessage(uuid.NewString(), nil), nil
	}
	return nil, errors.New("only a part was charged")
}

// judge returns what is wrong with the end of a call, or "".
func (w *world) judge(err error) string {
	h := w.handler
	named := h.OneRequest || h.Keys == stepKey || h.Keys == stepKeyByHand || h.Keys == sdkKeyInStep || h.Keys == declaredKey
	declared := named && h.Remembers && h.OnlyTransport && !w.forgot
	once := !h.MayRepeat || w.faults == 0 || declared
	for _, name := range h.Requests {
		if n := w.charges[name]; n > 1 && once || n == 0 && err == nil {
			return fmt.Sprintf("%s was charged %d times, and the call ended with %v", name, n, err)
		}
	}

	refused := h.Keys == noKey && len(h.Requests) > 1 && h.Remembers
	uncertain, countErr := w.ledger.CountUncertain(w.Context())
	testkit.Must(w, countErr)
	switch {
	case h.MayRepeat && (uncertain > 0 || err != nil && !refused):
		return fmt.Sprintf("the call may repeat, but ended with %v, and %d are uncertain", err, uncertain)
	case h.MayRepeat && w.waited:
		return "the call may repeat, but waited after its Timeout"
	case h.MayRepeat && !h.Remembers && len(w.keys) > 1:
		return fmt.Sprintf("the call had %d keys", len(w.keys))
	case err == nil && w.otherFinal != "":
		return w.otherFinal + " got the answer of another request"
	case err == nil:
		return ""
	case w.faults == 0 && !refused:
		return fmt.Sprintf("without a fault, the call ended with %v", err)
	case declared:
		return fmt.Sprintf("everything is declared, but the call ended with %v", err)
	case !errors.Is(err, calls.ErrUncertain) && !errors.Is(err, calls.ErrSecondRequest) && !h.Find:
		return fmt.Sprintf("the call is neither done nor uncertain: %v", err)
	}
	return ""
}
