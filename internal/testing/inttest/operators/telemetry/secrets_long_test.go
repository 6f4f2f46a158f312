//go:build long

package telemetry

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/router/service"
)

// hush is in every secret. It has no digit, which the shape of an error would hide anyway.
const hush = "hushhush"

var credentials = map[string]string{
	"Authorization": "Bearer " + hush, "Cookie": "a=" + hush + "; b=" + hush, "callback": "https://shop.test/done?t=" + hush,
}

func TestSecretsAppearNowhereAndARedriveStillSendsThem(t *testing.T) {
	s := startLeakyService(t)
	for _, id := range []string{"order-dsn", "order-panic"} {
		testkit.Must(t, s.app.InTx(t.Context(), func(ctx context.Context) error { return s.placed.Publish(ctx, s.app, id) }))
	}
	testkit.Must(t, s.app.InTx(t.Context(), func(ctx context.Context) error { return s.book.Publish(ctx, s.app, "order-call") }))
	var letters []*dlq.Letter
	testkit.Until(t, "three messages are dead letters", func() bool {
		page, err := private.Of(s.letters).Search(t.Context(), letter.Query[dlq.Filter, dlq.Order]{})
		letters = page.Letters
		return err == nil && len(letters) == 3
	})
	ids := map[string]string{}
	for _, l := range letters {
		ids[l.Key] = fmt.Sprint(l.ID)
	}
	id := ids["order-dsn"]

	// An edit of other fields, and of a secret, in both tools.
	s.sekali("dlq", "edit", ids["order-panic"], "--set-header", "X-Api-Key="+hush, "--why", "a new key")
	form := s.get(s.operator, "letter?id="+id)
	headers := regexp.MustCompile(`(?s)<textarea name="headers".*?>\n(.*?)</textarea>`).FindStringSubmatch(form)[1]
	version := regexp.MustCompile(`name="version" value="(\d+)"`).FindStringSubmatch(form)[1]
	edit := url.Values{"id": {id}, "version": {version}, "queue": {"placed"}, "why": {"a tenant"}}
	edit.Set("headers", strings.Replace(html.UnescapeString(headers), "/done", "/other", 1))
	testkit.Says(t, s.serve(s.operator, "POST", "edit", edit), "in place of a secret")
	edit.Set("headers", html.UnescapeString(headers)+"tenant=7\n")
	s.serve(s.operator, "POST", "edit", edit)

	s.readEverything(ids)
	s.hides("the log", s.log.String())
	testkit.Says(t, s.log.String(), "?api_key=xxxxx", "password=xxxxx", "shop:xxxxx@tcp(")
	spans, spansErr := json.Marshal(tracetest.SpanStubsFromReadOnlySpans(s.spans.Ended()))
	testkit.Must(t, spansErr)
	s.hides("the spans", string(spans))
	testkit.Says(t, string(spans), "?api_key=xxxxx", "password=xxxxx", "shop:xxxxx@tcp(")
	var stored string
	testkit.Must(t, s.db.Pool.QueryRowContext(t.Context(), `SELECT concat(
		(SELECT string_agg(error_text || shape, ' ') FROM sekali_dead_letters),
		(SELECT string_agg(note, ' ') FROM sekali_dead_letter_events),
		(SELECT string_agg(detail, ' ') FROM sekali_letter_actions))`).Scan(&stored))
	s.hides("the stored errors", stored)

	// What an older release has stored.
	const old = "'dial postgres://shop:" + hush + "@db/shop: refused'"
	testkit.Exec(t, s.db.Pool, "UPDATE sekali_dead_letters SET error_text = "+old+", shape = "+old,
		"UPDATE sekali_dead_letter_events SET note = "+old,
		"UPDATE sekali_letter_actions SET detail = 'id=1: header Authorization=Bearer "+hush+"'",
		`INSERT INTO sekali_outbox_aside (id, event_id, topic, uuid, metadata, payload, created_at, refused_at, reason)
		VALUES (1, 'e', 'placed', 'u', 'Authorization=Bearer+`+hush+`', '', now(), now(), `+old+`)`)
	testkit.Says(t, s.sekali("outbox", "show", "1"), "Authorization: xxxxx", "shop:xxxxx@db")
	s.readEverything(ids)

	// Only those who ask, and may.
	testkit.Says(t, s.sekali("dlq", "show", id, "--show-secrets"), "Bearer "+hush)
	testkit.Says(t, s.sekali("dlq", "show", id, "--show-secrets", "--original", "--json"), "Bearer "+hush)
	testkit.Says(t, s.sekali("outbox", "show", "1", "--show-secrets"), "Bearer "+hush)
	testkit.Says(t, s.get(s.operator, "letter?secrets=show&id="+id), "Bearer "+hush)
	s.hides("a viewer's page", s.get(s.viewer, "letter?secrets=show&id="+id))
	for query, finds := range map[string]bool{"text=shop.test": true, "text=hush": false, "header=Authorization=Bearer+" + hush: false} {
		if found := strings.Contains(s.get(s.viewer, "letters?"+query), "letter?id="); found != finds {
			t.Errorf("a viewer's search for %s finds letters: %t", query, found)
		}
	}

	s.fixed.Store(true) // nothing proves that a handler which panicked had no effect
	s.sekali("dlq", "redrive", "--queue", "placed", "--accept-unknown", "--yes", "--why", "fixed")
	for key, more := range map[string][2]string{"order-dsn": {"tenant", "7"}, "order-panic": {"X-Api-Key", hush}} {
		testkit.Until(t, key+" is processed", func() bool { _, ok := s.arrived.Load(key); return ok })
		arrived, _ := s.arrived.Load(key)
		got, _ := arrived.(message.Metadata)
		for name, want := range credentials {
			if got[name] != want || got[more[0]] != more[1] {
				t.Errorf("%s arrived with %v", key, got)
			}
		}
	}
	s.readEverything(ids)
	s.hides("the log", s.log.String())
}

// leakyService has handlers whose errors quote secrets until it is fixed.
type leakyService struct {
	t                *testing.T
	app              *service.App
	db               inbox.Database
	letters          *dlq.Letters
	placed, book     service.Topic[string]
	operator, viewer http.Handler
	cli              string
	env              []string

	log     testkit.Log
	spans   *tracetest.SpanRecorder
	fixed   atomic.Bool
	arrived sync.Map
}

func startLeakyService(t *testing.T) *leakyService {
	dsn, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)
	s := &leakyService{t: t, spans: tracetest.NewSpanRecorder(), cli: filepath.Join(t.TempDir(), "sekali")}
	s.env = append(os.Environ(), "SEKALI_INBOX="+dsn, "SEKALI_AMQP_URL="+broker, "XDG_CONFIG_HOME="+t.TempDir())
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-C", "../../../../..", "-o", s.cli, "./cmd/sekali").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(s.spans))})
	testkit.Must(t, err)
	s.log.Level = slog.LevelDebug - 4 // Watermill's traces, too
	s.db = pginbox.Database(testkit.Pool(t, "postgres", dsn), pginbox.Config{})
	c := service.Config{Name: "shop", Migrate: true, KeepSent: 24 * time.Hour, Logger: s.log.Logger()}
	s.app, err = service.Open(t.Context(), s.db, broker, otelservice.Instrument(telemetry, c))
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Close() })

	own := func(id string) string { return id }
	s.placed = service.Topic[string]{Name: "placed", EventID: own, Metadata: credentials}
	s.book = service.Topic[string]{Name: "book", EventID: own, Metadata: credentials}
	service.Handle(s.app, s.placed, s.place, service.Options{MaxAttempts: 2})
	provider := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(provider.Close)
	service.HandleCall(s.app, s.book, service.Topic[string]{}, func(ctx context.Context, _ string) (string, error) {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, provider.URL+"/book?api_key="+hush+"&t="+hush, nil)
		response, err := (&http.Client{Transport: calls.Transport{}}).Do(request)
		if err == nil {
			err = response.Body.Close()
		}
		return "", err
	}, calls.Config{Timeout: time.Second}, service.Options{MaxAttempts: 2})

	testkit.Serve(t, s.app)

	s.letters, err = dlq.Open(t.Context(), s.db.Pool, dlq.Config{AllowLossOnCrash: true, Logger: s.log.Logger()})
	testkit.Must(t, err)
	s.viewer, err = console.New(s.letters, console.Config{
		Authorize: func(*http.Request) (string, error) { return "vic", console.ErrViewer },
	})
	testkit.Must(t, err)
	s.operator = s.app.Handler(console.For(s.app, func(*http.Request) (string, error) { return "ann", nil }))

	return s
}

func (s *leakyService) place(ctx context.Context, id string) error {
	switch {
	case s.fixed.Load():
		s.arrived.Store(id, service.Metadata(ctx))
		return nil
	case id == "order-panic":
		panic("open shop:" + hush + "@tcp(db:3306)/shop")
	}

	return fmt.Errorf("connect to %q with %v: refused", "host=db password="+hush, service.Metadata(ctx))
}

func (s *leakyService) hides(where, text string) {
	s.t.Helper()
	if before, after, found := strings.Cut(text, hush); found {
		s.t.Errorf("%s: %s%s%.100s", where, before[max(0, len(before)-200):], hush, after)
	}
}

// sekali runs the CLI. Status 3 says that an operator is needed.
func (s *leakyService) sekali(args ...string) string {
	s.t.Helper()
	command := exec.CommandContext(s.t.Context(), s.cli, args...)
	command.Env = s.env
	out, err := command.CombinedOutput()
	if err != nil && command.ProcessState.ExitCode() != 3 {
		s.t.Errorf("sekali %q: %v: %s", args, err, out)
	}

	return string(out)
}

func (s *leakyService) get(h http.Handler, link string) string { return s.serve(h, "GET", link, nil) }

func (s *leakyService) serve(h http.Handler, method, link string, form url.Values) string {
	request := httptest.NewRequestWithContext(s.t.Context(), method, "/"+link, strings.NewReader(form.Encode()))
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response := httptest.NewRecorder()
	h.ServeHTTP(response, request)
	page, _ := io.ReadAll(response.Body)

	return string(page)
}

// readEverything runs the reading commands, and follows every link of the console but that which asks for secrets.
func (s *leakyService) readEverything(letters map[string]string) {
	s.t.Helper()
	commands := []string{
		"status", "actions", "reconcile", "dlq kinds", "dlq list", "dlq count", "dlq runs", "dlq redrive --dry-run",
		"calls list", "calls show 1", "outbox list", "inbox stats", "inbox show placed", "inbox check",
		"dlq show --original " + letters["order-dsn"],
	}
	for key, id := range letters {
		commands = append(commands, "dlq show "+id, "explain "+key)
	}
	if testkit.Count(s.t, s.db.Pool, "SELECT count(*) FROM sekali_outbox_aside") > 0 {
		commands = append(commands, "outbox show 1")
	}
	for _, command := range commands {
		for _, command := range []string{command, command + " --json --verbose"} {
			s.hides("sekali "+command, s.sekali(strings.Fields(command)...))
		}
	}

	link := regexp.MustCompile(`(?:href|src)="(?:\./)?([^"#:]*)[#"]`)
	for _, h := range []http.Handler{s.operator, s.viewer} {
		seen := map[string]bool{}
		for next := []string{"", "letters", "calls", "outbox", "missing", "metrics", "key?key=order-call"}; len(next) > 0; next = next[1:] {
			if seen[next[0]] || strings.Contains(next[0], "secrets=show") {
				continue
			}
			seen[next[0]] = true
			page := s.get(h, next[0])
			s.hides("page "+next[0], page)
			for _, m := range link.FindAllStringSubmatch(page, -1) {
				next = append(next, html.UnescapeString(m[1]))
			}
		}
		if !seen["letter?id="+letters["order-call"]] {
			s.t.Errorf("no link leads to the letter of the call: %v", seen)
		}
	}
}
