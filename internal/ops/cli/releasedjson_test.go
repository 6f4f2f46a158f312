package cli

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// transcript records what a script sees of the CLI: exit codes, and the names and types of JSON fields.
type transcript struct {
	*desk

	facts pinned.Facts
	vars  map[string]string // values of $NAME in command lines
}

func newTranscript(t *testing.T) *transcript {
	t.Helper()

	return &transcript{desk: newHandWiredDesk(t, places[0]), facts: pinned.Facts{}, vars: map[string]string{}}
}

// stopService returns when the service has left. From then on, only the commands change anything.
func (s *transcript) stopService() {
	s.t.Helper()

	s.until(`status reports "processes":1`, func() bool {
		return strings.Contains(s.call("status", "--json").out, `"processes":1`)
	})

	s.stop()
	s.until(`status reports "absent" and "since"`, func() bool {
		out := s.call("status", "--json").out
		return strings.Contains(out, `"absent"`) && strings.Contains(out, `"since"`)
	})
}

func (s *transcript) expand(line string) string {
	return os.Expand(line, func(name string) string { return s.vars[name] })
}

// run runs command lines with --json, and returns the last result. A # comment tells equal lines apart.
func (s *transcript) run(lines ...string) (last result) {
	s.t.Helper()

	for _, line := range lines {
		command, _, _ := strings.Cut(line, "#")
		last = s.call(append(strings.Fields(s.expand(command)), "--json")...)
		s.record(line, last)
	}

	return last
}

func (s *transcript) record(line string, r result) {
	s.t.Helper()

	if r.exit != 0 {
		s.t.Logf("%s: status %d: %s", line, r.exit, r.errText)
	}
	s.facts.Addf(line, "exit=%d", r.exit)

	for _, object := range r.lines() {
		observeJSON(s.facts, line, "", object)
		if strings.HasPrefix(line, "explain") {
			s.facts.Addf(line, ".kind=%v", object["kind"])
		}
	}
}

// enumFields have values that scripts compare with a word.
var enumFields = []string{"action", "done", "mode", "phase", "severity", "state", "type", "verdict", "what"}

// observeJSON records the path and type of each value.
func observeJSON(facts pinned.Facts, subject, path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		if path != "" {
			facts.Addf(subject, "%s:object", path)
		}
		for name, field := range value {
			if !strings.ContainsAny(name, " \x1b") { // sentences and the tests' hostile headers are data
				observeJSON(facts, subject, path+"."+name, field)
			}
		}
	case []any:
		facts.Addf(subject, "%s:array", path)
		for _, element := range value {
			observeJSON(facts, subject, path+"[]", element)
		}
	case string:
		_, err := time.Parse(time.RFC3339, value)
		switch {
		case err == nil:
			facts.Addf(subject, "%s:time", path)
		case slices.Contains(enumFields, path[strings.LastIndex(path, ".")+1:]):
			facts.Addf(subject, "%s=%s", path, value)
		default:
			facts.Addf(subject, "%s:string", path)
		}
	case float64:
		facts.Addf(subject, "%s:number", path)
	case bool:
		facts.Addf(subject, "%s:bool", path)
	default:
		facts.Addf(subject, "%s:null", path)
	}
}

func TestReleasedOutputOfInboxCommands(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	s := newTranscript(t)
	s.declare("orders.v2") // as the refused start of a new version does
	for _, key := range []string{"old", "a", "b", "split"} {
		s.publish(s.queue, key, "x")
	}
	s.processed("old", "a", "b", "split")
	s.until("status exits with 0", func() bool { return s.call("status").exit == 0 })
	s.stopService()
	s.exec(s.place.aged)
	s.exec(fmt.Sprintf("UPDATE processed_messages SET fingerprint = x'%x' WHERE message_key = 'split'", driver.SplitMark()))

	s.run(
		"no-such-command", "status --no-such-flag", "inbox show", "pause orders.stock", "inbox show missing",
		"inbox check", "inbox check --table missing", "inbox stats",
		"pause orders.stock --why x", "status", "inbox show orders.stock", "resume orders.stock --why x",
		"inbox purge orders.stock --keep 1d --why x --yes",
		"inbox horizon orders.stock now --why x --yes",
		"inbox forget orders.stock a --why x --yes",
		"explain a", "explain b", "explain split", "explain missing", "erase b --why x",
		"inbox mode orders.stock observe --why x --yes",
		"inbox accept-key-rule orders.stock json:/id --why x --yes",
		"inbox rename orders.stock stock --stopped --why x --yes",
		"inbox accept-queue stock orders.v2 --why x --yes",
		"actions",
	)

	s.facts.Check(t, "testdata/released/inbox.txt")
}

func TestReleasedOutputOfDeadLetterCommands(t *testing.T) {
	t.Parallel()

	s := newTranscript(t)
	s.stamp = time.Now()
	for i, body := range []string{`{"order":1}`, "\xff\x00", "{}"} {
		s.publish(s.queue, fmt.Sprint("order-", i+1), body)
		s.until("it is a dead letter", func() bool { return s.depth(s.queue+".dlq") == i+1 })
	}
	s.stopService()

	s.run("dlq collect orders.stock.dlq --until-empty")
	for name, key := range map[string]string{"TEXT": "order-1", "BINARY": "order-2", "OTHER": "order-3"} {
		s.vars[name] = itoa(s.call("dlq", "list", "--key", key, "--json").wants(0).line()["id"])
	}

	s.run(
		"status", "dlq kinds", "dlq count", "dlq count --fail-over 1", "dlq list", "dlq list --body",
		"dlq show $BINARY", "dlq show 999",
		"dlq edit $TEXT --set-header count=8 --why x", "dlq show $TEXT", "dlq show $TEXT --original",
		"dlq park $TEXT --why x", "dlq reopen $TEXT --why x", "dlq discard --why x",
		"dlq redrive $TEXT --dry-run",
		"dlq edit $OTHER --to missing --why x --yes", "dlq redrive $OTHER --accept-unknown --dry-run --why x",
		"dlq discard $OTHER --why x",
	)

	s.exec(fmt.Sprintf(`INSERT INTO processed_messages (consumer_name, message_key, fingerprint)
		VALUES ('orders.stock', 'order-2', x'%x')`, inbox.Fingerprint([]byte("other content"))))
	s.run("dlq redrive $BINARY --why conflict")

	s.vars["RUN"] = fmt.Sprint(s.run("dlq redrive $TEXT --why x").line()["run"])
	s.run("dlq runs", "dlq runs $RUN", "explain order-1", "dlq purge --why x --yes", "actions")

	s.facts.Check(t, "testdata/released/dlq.txt")
}

func TestReleasedOutputOfOutboxCommands(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()

	s := newTranscript(t)
	s.stopService()
	s.create("outbox")
	s.write("nowhere", "text")
	s.writeBinary("nowhere", "binary")
	s.run("outbox list # waiting", "status # waiting", "explain text")

	relay := s.spawn("outbox", "relay", "--json", "--unroutable-wait", "0")
	s.until("the broker refused them", func() bool { return len(s.aside()) == 2 })
	s.record("outbox relay", relay.interrupt())

	s.vars = s.aside()
	s.run(
		"outbox list", "status", "outbox show $text", "outbox show $binary", "outbox show 999",
		"outbox discard --all --why x", "outbox retry $text --why x", "outbox discard $binary --why x", "actions",
	)

	s.facts.Check(t, "testdata/released/outbox.txt")
}

// writeBinary puts a message that is not text into the outbox.
func (s *transcript) writeBinary(topic, event string) {
	s.t.Helper()

	out, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	s.must(err)
	tx, err := s.db.BeginTx(s.t.Context(), nil)
	s.must(err)

	s.must(out.In(tx).Publish(topic, message.NewMessage(event, []byte{0xff, 0})))
	s.must(tx.Commit())
}

func (s *transcript) must(err error) { s.t.Helper(); testkit.Must(s.t, err) }

func TestReleasedOutputOfCallCommands(t *testing.T) {
	t.Parallel()

	s := newTranscript(t)
	s.stopService()
	s.create("calls")
	s.exec(`INSERT INTO sekali_calls
		(consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, state)
		VALUES ('orders.stock', 'a', '1', 'k', 1, 1000, FALSE, 0, 'uncertain')`)

	s.run(
		"calls list", "calls show 1", "calls show 999", "status", "explain a",
		"calls resolve 1 --why x", "calls resolve 1 --not-made --why x", "calls purge --keep 1h",
	)

	s.facts.Check(t, "testdata/released/calls.txt")
}

// The CLI prints these public types, and so can programs. This covers the fields that appear only in rare states.
func TestReleasedJSONOfPublicTypes(t *testing.T) {
	t.Parallel()

	facts := pinned.Facts{}
	for name, value := range map[string]any{
		"calls.Call": calls.Call{}, "outbox.Unsent": outbox.Unsent{},
		"dlq.Depth": dlq.Depth{}, "dlq.Event": dlq.Event{}, "dlq.Fates": dlq.Fates{}, "dlq.Judgement": dlq.Judgement{},
		"dlq.Kind": dlq.Kind{}, "dlq.Letter": dlq.Letter{}, "dlq.Plan": dlq.Plan{}, "dlq.Run": dlq.Run{},
		"dlq.Status": dlq.Status{}, "inbox.Action": driver.Action{}, "inbox.Consumer": inbox.Consumer{},
		"inbox.Process": inbox.Process{}, "inbox.Purged": inbox.Purged{}, "inbox.Stats": inbox.Stats{},
	} {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(value)) {
			tag := field.Tag.Get("json")
			if field.IsExported() && tag != "-" {
				facts.Addf(name, "%s", cmp.Or(tag, field.Name))
			}
		}
	}

	facts.Check(t, "testdata/released/types.txt")
}
