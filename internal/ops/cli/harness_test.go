package cli

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"hash/crc32"
	"io"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// patience ends a test that hangs.
const patience = testkit.Patience

// The exit statuses that the manual promises.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
	exitLeft   = 3
)

// result of one call of the command.
type result struct {
	t            *testing.T
	args         []string
	exit         int
	out, errText string
	both         string // as a terminal shows it
}

// caller calls the command with an environment, and looks for credentials in its output.
type caller struct {
	t   *testing.T
	env []string
	// asks: standard input is a terminal, on which someone types answers.
	asks    bool
	answers string
	// typist replaces answers, unless it is nil.
	typist io.Reader
	// terminal: so is standard output.
	terminal bool
	// interruptAt is a text on standard error at which the command's context ends.
	interruptAt string
	// config is the default place of the configuration file.
	config string
	// progress gets all output, too, unless it is nil.
	progress io.Writer
}

// watcher calls seen when a text has been written to it.
type watcher struct {
	text    string
	seen    func()
	written strings.Builder
}

func (w *watcher) Write(p []byte) (int, error) {
	if w.written.Write(p); w.text != "" && strings.Contains(w.written.String(), w.text) {
		w.seen()
	}
	return len(p), nil
}

func (c caller) call(args ...string) result {
	c.t.Helper()
	limited, cancel := context.WithTimeout(c.t.Context(), 5*patience)
	defer cancel()
	ctx, stop := context.WithCancelCause(limited)
	defer stop(nil)

	stalled := time.AfterFunc(patience, func() { stop(context.DeadlineExceeded) })
	defer stalled.Stop()
	c.progress = &stallWatch{stalled: stalled}

	return c.callContext(ctx, args...)
}

// stallWatch gives a command more time with each new text. So only a command without progress fails.
type stallWatch struct {
	stalled *time.Timer
	seen    sync.Map
}

func (p *stallWatch) Write(text []byte) (int, error) {
	if _, repeated := p.seen.LoadOrStore(string(text), true); !repeated {
		p.stalled.Reset(patience)
	}

	return len(text), nil
}

func (c caller) callContext(ctx context.Context, args ...string) result {
	c.t.Helper()
	var out, errOut, both bytes.Buffer
	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	all := io.MultiWriter(&both, cmp.Or(c.progress, io.Discard))
	stderr := io.MultiWriter(&errOut, all, &watcher{text: c.interruptAt, seen: interrupt})
	a := newApp(cmp.Or[io.Reader](c.typist, strings.NewReader(c.answers)), io.MultiWriter(&out, all), stderr, c.env)
	if c.asks {
		a.CanAsk = func() bool { return true }
	}
	a.OnTerminal = func() bool { return c.terminal }
	a.Patience, a.DefaultConfig = patience, c.config
	r := result{t: c.t, args: args, exit: a.run(ctx, args)}
	r.out, r.errText, r.both = out.String(), errOut.String(), both.String()
	if fault := testkit.FormatFault(r.both); fault != "" {
		c.t.Errorf("sekali %s printed a wrong verb or argument of package fmt: %s", strings.Join(args, " "), fault)
	}
	for _, secret := range c.secrets(args) {
		if strings.Contains(r.out, secret) || strings.Contains(r.errText, secret) {
			c.t.Errorf("sekali %s printed a password:\n%s%s", strings.Join(args, " "), r.out, r.errText)
		}
	}
	return r
}

// secrets in the arguments and the environment: passwords, and whole URLs.
func (c caller) secrets(args []string) (all []string) {
	for _, text := range append(append([]string(nil), args...), c.env...) {
		_, dsn, _ := strings.Cut(text, "=")
		for _, candidate := range []string{text, dsn} {
			if u, err := url.Parse(candidate); err == nil {
				if password, ok := u.User.Password(); ok && password != "" {
					all = append(all, password, candidate)
				}
			}
			if m, err := mysql.ParseDSN(candidate); err == nil && m.Passwd != "" {
				all = append(all, m.Passwd, candidate)
			}
		}
	}
	return all
}

// wants the exit code, and words of what was printed on either stream.
func (r result) wants(exit int, words ...string) result {
	r.t.Helper()
	if r.exit != exit {
		r.t.Fatalf("sekali %s ended with %d, want %d\n%s%s", strings.Join(r.args, " "), r.exit, exit, r.out, r.errText)
	}
	text := r.out + r.errText
	text += strings.Join(strings.Fields(text), " ") // long texts have several lines
	for _, w := range words {
		if !strings.Contains(text, w) {
			r.t.Errorf("sekali %s does not say %q:\n%s%s", strings.Join(r.args, " "), w, r.out, r.errText)
		}
	}
	return r
}

// lines of JSON.
func (r result) lines() (all []map[string]any) {
	r.t.Helper()
	for line := range strings.Lines(r.out) {
		var object map[string]any
		if err := json.Unmarshal([]byte(line), &object); err != nil {
			r.t.Fatalf("sekali %s printed a line that is no JSON object: %v\n%s", strings.Join(r.args, " "), err, line)
		}
		all = append(all, object)
	}
	return all
}

// line returns the only line of JSON.
func (r result) line() map[string]any {
	r.t.Helper()
	all := r.lines()
	if len(all) != 1 {
		r.t.Fatalf("sekali %s printed %d lines, want one:\n%s%s", strings.Join(r.args, " "), len(all), r.out, r.errText)
	}
	return all[0]
}

// place is one kind of database.
type place struct {
	name string
	dsn  func(t *testing.T) string
	// migrated is dsn with the tables of some components. It may be nil.
	migrated func(t *testing.T, components ...string) string
	// aged makes the claims of the key "old" older.
	aged string
}

var places = []place{
	{"SQLite", func(t *testing.T) string { return filepath.Join(t.TempDir(), "shop.db") },
		func(t *testing.T, components ...string) string { return testinbox.NewMigratedFile(t, components...) },
		"UPDATE processed_messages SET processed_at = processed_at - 2 * 24 * 3600 * 1000 WHERE message_key = 'old'"},
	{"PostgreSQL", func(t *testing.T) string { return testkit.NewPostgresDatabase(t) },
		migratedOn("postgres"),
		"UPDATE processed_messages SET processed_at = processed_at - interval '2 days' WHERE message_key = 'old'"},
	{"MariaDB", func(t *testing.T) string { return testkit.NewMariaDBDatabase(t) },
		migratedOn("mysql"),
		"UPDATE processed_messages SET processed_at = processed_at - INTERVAL 2 DAY WHERE message_key = 'old'"},
}

func migratedOn(driver string) func(*testing.T, ...string) string {
	return func(t *testing.T, components ...string) string {
		return testinbox.NewMigratedSource(t, driver, components...)
	}
}

// everywhere runs a test on each kind of database.
func everywhere(t *testing.T, test func(t *testing.T, s *shop)) {
	t.Helper()
	atEvery(t, func(t *testing.T, p place) { test(t, newShop(t, p)) })
}

// atEvery uses all places with the tag "long". Otherwise the test's name chooses one: the packages below the command
// have tests on all databases.
func atEvery(t *testing.T, test func(t *testing.T, p place)) {
	t.Helper()
	one := int(crc32.ChecksumIEEE([]byte(t.Name())) % uint32(len(places)))
	for _, p := range testkit.Size(places[one:one+1], places) {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel() // these tests wait most of the time
			test(t, p)
		})
	}
}

// shop is a service's database with an inbox, as the service sees it.
type shop struct {
	t     *testing.T
	place place
	dsn   string
	db    *sql.DB
	box   *inbox.Inbox
	caller
}

// silent options let the services of tests log nothing.
var silent = source.Options{Logger: slog.New(slog.DiscardHandler)}

func newShop(t *testing.T, p place) *shop {
	t.Helper()
	s := &shop{t: t, place: p}
	if p.migrated != nil {
		s.dsn = p.migrated(t, "inbox", "dlq")
	} else {
		s.dsn = p.dsn(t)
	}
	s.caller = caller{t: t, env: []string{"SEKALI_INBOX=stock=" + s.dsn, "SEKALI_WHO=ada"}}
	if p.migrated == nil {
		s.create("inbox", "dlq")
	}
	src := s.connect()
	var err error
	if s.box, err = src.Inbox(t.Context(), s.db, silent); err != nil {
		t.Fatal(err)
	}
	return s
}

// create makes only some parts of the schema in the caller's inbox, as a program without package service does.
func (c caller) create(parts ...string) {
	c.t.Helper()
	a := newApp(strings.NewReader(""), io.Discard, io.Discard, c.env)
	all, err := databases.Sources(a.App)
	testkit.Must(c.t, err)
	table, _ := a.Either("", "", "SEKALI_TABLE")

	for _, o := range all {
		createParts(c.t, o.Source, table, parts...)
	}
}

func createParts(t *testing.T, in source.Source, table string, parts ...string) {
	t.Helper()
	db, err := in.Open(t.Context(), true)
	testkit.Must(t, err)
	defer db.Close()

	series, err := sqldb.FindSeries(parts, schemas.Dialects[in.Kind], table, "", nil)
	testkit.Must(t, err)
	for _, part := range series {
		testkit.Must(t, part.Apply(t.Context(), db))
	}
}

// database returns what a service opens on a pool of this shop.
func (s *shop) database(pool *sql.DB) inbox.Database {
	return map[string]inbox.Database{
		"SQLite":     sqliteinbox.Database(pool, sqliteinbox.Config{}),
		"PostgreSQL": pginbox.Database(pool, pginbox.Config{}),
		"MariaDB":    mysqlinbox.Database(pool, mysqlinbox.Config{}),
	}[s.place.name]
}

// connect opens the pool until the end of the test.
func (s *shop) connect() source.Source {
	s.t.Helper()
	src, err := source.Parse("test", s.dsn)
	testkit.Must(s.t, err)
	if s.db, err = src.Open(context.Background(), false); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { s.db.Close() })
	return src
}

func (s *shop) register(names ...string) {
	s.t.Helper()
	for _, name := range names {
		if err := s.box.Register(s.t.Context(), inbox.Consumer{Name: name, Service: "shop", Queue: name, KeyRule: "header:event_id"}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// process messages of these keys.
func (s *shop) process(consumer string, keys ...string) {
	s.t.Helper()
	for _, key := range keys {
		out, err := s.box.Do(s.t.Context(), inbox.Claim{Consumer: consumer, Key: key, Fingerprint: inbox.Fingerprint([]byte(key))}, func(context.Context) error { return nil })
		if err != nil || out != inbox.Processed {
			s.t.Fatalf("process %s: %v, %v", key, out, err)
		}
	}
}

func (s *shop) exec(statement string) { s.t.Helper(); testkit.Exec(s.t, s.db, statement) }

func (s *shop) claimed(consumer, key string) bool {
	s.t.Helper()
	records, err := s.box.Lookup(s.t.Context(), inbox.Claim{Consumer: consumer, Key: inbox.StoredKey(key)})
	testkit.Must(s.t, err)
	return records[0].Found
}

// paused reports whether the consumer is paused.
func (s *shop) paused(consumer string) bool {
	s.t.Helper()
	row, ok, err := s.box.Consumer(s.t.Context(), consumer)
	if err != nil || !ok {
		s.t.Fatalf("consumer %s: %v, %v", consumer, ok, err)
	}
	return row.Paused()
}
