package contract

import (
	"context"
	"database/sql"
	"encoding/json"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/order"
)

// rig is one service on a broker: its database, and its processes.
type rig struct {
	t        *testing.T
	owner    *testing.T // its end kills the instances; t may be one of its subtests
	server   *server
	settings settings
	database string // its URL, without a proxy
	db       *sql.DB
	program  string // the path of the test binary that the instances run

	instances []*instance // those that have ended, too
	// supervise, if set, runs whenever until checks a condition. It replaces instances that have ended.
	supervise func()
}

func newRig(t *testing.T, s *server, service string, delay time.Duration) *rig {
	return onPostgres.newRig(t, s, service, delay)
}

func (s store) newRig(t *testing.T, on *server, service string, delay time.Duration) *rig {
	d := s.dialect()
	r := &rig{t: t, owner: t, server: on, database: d.newDatabase(t), program: programPath(t)}
	r.settings = settings{
		Service: service, Database: r.database, Delay: delay, Concurrency: 8, MaxAttempts: maxAttempts,
		Path: on.name, Address: on.address, PubSub: on.pubSub, Store: s,
	}
	r.db = testkit.PoolOf(t, 2, d.driver, r.database)
	testkit.Exec(t, r.db, d.tables...)

	return r
}

// until waits for a condition.
func (r *rig) until(what string, condition func() bool) {
	r.t.Helper()
	testkit.Until(r.t, what, func() bool {
		if r.supervise != nil {
			r.supervise()
		}
		return condition()
	})
}

// start starts an instance, and waits until it is ready.
func (r *rig) start() *instance {
	r.t.Helper()
	in := r.launch()
	in.Until(in.t, "the instance is ready", in.ready)

	return in
}

func (r *rig) launch() *instance {
	in := r.spawn()
	in.awaitListener()

	return in
}

func (r *rig) spawn() *instance {
	cmd := asProgram.Command(r.t, r.settings)
	cmd.Path = r.program

	in := &instance{Process: process.Start(r.owner, cmd), t: r.t}
	r.instances = append(r.instances, in)

	return in
}

func (r *rig) running() []*instance {
	return slices.DeleteFunc(slices.Clone(r.instances), func(in *instance) bool { return !in.Alive() })
}

// reported counts a line in the output of all processes.
func (r *rig) reported(text string) (n int) {
	for _, in := range r.instances {
		n += in.Out.Count(text)
	}

	return n
}

// catch sets a trap in all instances and calls cause. It returns an instance that holds a message at the point.
func (r *rig) catch(at point, cause func()) (caught *instance) {
	r.t.Helper()
	before := map[*instance]int{}
	for _, in := range r.running() {
		before[in] = in.Out.Count("trapped")
		in.trap(at)
	}
	cause()

	testkit.Until(r.t, "a message is held "+string(at), func() bool {
		for in, n := range before {
			if in.Out.Count("trapped") > n {
				caught = in
			}
		}
		return caught != nil
	})

	return caught
}

func (r *rig) release() {
	for _, in := range r.running() {
		in.trap(nowhere)
	}
}

func (r *rig) count(from string, args ...any) int {
	r.t.Helper()
	return testkit.Count(r.t, r.db, "SELECT count(*) FROM "+r.settings.Store.bind(from), args...)
}

// queue returns the name of the service's queue for a topic, which is also that of its consumer.
func (r *rig) queue(topic string) string {
	b := r.server.open(r.t, r.settings.Service)
	defer b.Close()

	return b.Queue(r.settings.Prefix + topic)
}

// command returns the CLI with the database, and with the broker if it can connect to that.
func (r *rig) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(r.t.Context(), cliPath(r.t), slices.Concat(args, r.server.flags)...)
	cmd.Env = []string{"SEKALI_INBOX=" + r.database, "SEKALI_WHO=ada"}

	return cmd
}

// sekali runs the CLI, and returns what it printed and its exit status.
func (r *rig) sekali(args ...string) (string, int) {
	r.t.Helper()
	cmd := r.command(args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		r.t.Fatal(err)
	}

	return string(out), cmd.ProcessState.ExitCode()
}

// must is sekali for a command that must exit with a status.
func (r *rig) must(status int, args ...string) string {
	r.t.Helper()
	out, got := r.sekali(args...)
	if got != status {
		r.t.Fatalf("sekali %q exits with status %d, want %d:\n%s", args, got, status, out)
	}

	return out
}

// row is the line of a queue in sekali status.
type row struct{ state, waiting, retrying, dead, text string }

func (r *rig) status(topic string) (row, int) {
	r.t.Helper()
	queue := r.queue(topic)
	out, status := r.sekali("status")
	// The name of the broker may follow that of the queue, and a long name has a line of its own.
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(queue) + `(?: \(.*\))?\s+(\S+) +(\S+) +(\S+) +(\S+)`)
	if f := line.FindStringSubmatch(out); f != nil {
		return row{f[1], f[2], f[3], f[4], out}, status
	}
	r.t.Fatalf("sekali status has no line for %s:\n%s", queue, out)

	return row{}, 0
}

// outgoing is a message of a producer without Sekali.
type outgoing struct {
	job

	topic   string
	eventID string // without one, the key is the UUID or the broker's message ID

	firstTime  time.Time
	laneHeader string // if set, the group travels in this header, without numbers
}

func (o outgoing) message(t *testing.T) *message.Message {
	body, err := json.Marshal(o.job)
	testkit.Must(t, err)

	msg := message.NewMessage(watermill.NewUUID(), body)
	if o.eventID != "" {
		msg.Metadata.Set("event_id", o.eventID)
	}
	if o.Type != "" {
		msg.Metadata.Set(typeHeader, o.Type)
	}
	if !o.firstTime.IsZero() {
		msg.Metadata.Set(wire.HeaderFirstTime, wire.FormatFirstTime(o.firstTime))
	}
	if o.Group != "" && o.laneHeader != "" {
		msg.Metadata.Set(o.laneHeader, o.Group)
	} else if o.Group != "" {
		msg.Metadata.Set(order.GroupHeader, o.Group)
		msg.Metadata.Set(order.NumberHeader, strconv.Itoa(o.Number))
	}

	return msg
}

// send returns when the broker has all messages. It sends none twice.
func (r *rig) send(all ...outgoing) {
	r.t.Helper()
	b := r.server.open(r.t, "producer")
	defer b.Close()

	r.sendThrough(b, all)
}

func (r *rig) sendThrough(b broker.Broker, all []outgoing) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()

	byTopic := map[string][]*message.Message{}
	for _, o := range all {
		byTopic[o.topic] = append(byTopic[o.topic], o.message(r.t))
	}

	for topic, msgs := range byTopic {
		topic = r.settings.Prefix + topic
		if r.server.foreign != nil {
			r.server.foreign(r.t, topic, msgs)
			continue
		}
		for _, err := range b.ToTopics().PublishEach(ctx, topic, msgs...) {
			testkit.Must(r.t, err)
		}
	}
}
