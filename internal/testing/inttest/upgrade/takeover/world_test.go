//go:build long

package takeover

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

const (
	replicas = 2
	// keys is a multiple of the number of topics, so that a key stays in one topic.
	keys = 16
)

// world is one deployment with its traffic and its books. Each record is a number.
type world struct {
	settings

	t      *testing.T
	cli    string
	db     *sql.DB
	client *kgo.Client
	pods   []*process.Process

	mu   sync.Mutex
	sent int
}

func newWorld(t *testing.T, cli string) *world {
	url := testkit.KafkaURL(t)
	w := &world{t: t, cli: cli, client: kafkakit.Client(t, url)}
	w.settings = settings{
		Host: strings.TrimPrefix(url, "kafka://"), Group: testkit.Name(t), DSN: testkit.NewPostgresDatabase(t),
		Topics: []string{kafkakit.Topic(t, w.client, 4), kafkakit.Topic(t, w.client, 2)},
	}
	w.db = testkit.Pool(t, "pgx", w.DSN)
	w.exec("CREATE TABLE effects (id serial, n int, who text)", "CREATE TABLE faults (n int, kind text)")

	return w
}

func (w *world) exec(statements ...string) { testkit.Exec(w.t, w.db, statements...) }

func (w *world) count(from string) int { return testkit.Count(w.t, w.db, "SELECT count(*) FROM "+from) }

func (w *world) await(from string, atLeast int) {
	w.t.Helper()
	testkit.Until(w.t, fmt.Sprint(atLeast, " rows in ", from), func() bool { return w.count(from) >= atLeast })
}

// upcoming returns the number of a key's next record. The caller holds mu.
func (w *world) upcoming(key int) int { return (w.sent/keys+1)*keys + key }

// awaitReader returns when the "old" or "new" program has handled a new record of each key.
func (w *world) awaitReader(who string) {
	w.t.Helper()
	w.mu.Lock()
	from := w.sent
	w.mu.Unlock()

	w.await(fmt.Sprintf("(SELECT DISTINCT n %% %d FROM effects WHERE who = '%s' AND n >= %d) k", keys, who, from), keys)
}

// fail gives the next record of a key a fault, and returns its number when later records have passed it.
func (w *world) fail(key int, kind string) int {
	w.t.Helper()
	w.mu.Lock()
	n := w.upcoming(key)
	_, err := w.db.ExecContext(w.t.Context(), "INSERT INTO faults VALUES ($1, $2)", n, kind)
	w.mu.Unlock()
	testkit.Must(w.t, err)
	w.await(fmt.Sprint("effects WHERE n > ", n), 2*keys)

	return n
}

// traffic sends records until stop is called.
func (w *world) traffic() (stop func()) {
	done := make(chan struct{})
	var sending sync.WaitGroup
	sending.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); ; {
			select {
			case <-done:
				return
			case <-tick:
				w.send()
			}
		}
	})

	return sync.OnceFunc(func() {
		close(done)
		sending.Wait()
	})
}

func (w *world) send() {
	w.mu.Lock()
	defer w.mu.Unlock()

	id := fmt.Append(nil, w.sent)
	record := &kgo.Record{
		Topic: w.Topics[w.sent%len(w.Topics)], Key: fmt.Append(nil, w.sent%keys), Value: id,
		Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}},
	}
	if err := w.client.ProduceSync(w.t.Context(), record).FirstErr(); err != nil {
		w.t.Error(err)
	}
	w.sent++
}

// ledger books the lines that an old consumer prints.
type ledger struct {
	world *world
	rest  []byte
}

func (l *ledger) Write(text []byte) (int, error) {
	l.rest = append(l.rest, text...)
	end := bytes.LastIndexByte(l.rest, '\n') + 1
	numbers := strings.Fields(string(l.rest[:end]))
	l.rest = l.rest[end:]
	_, err := l.world.db.ExecContext(l.world.t.Context(),
		"INSERT INTO effects (n, who) SELECT unnest($1::text[])::int, 'old'", numbers)

	return len(text), err
}

// startPod returns when the new pod is ready.
func (w *world) startPod(p program) {
	w.t.Helper()
	cmd := p(w.t, w.settings)
	cmd.Stdout = &ledger{world: w}
	pod := process.Start(w.t, cmd)
	pod.Until(w.t, "its readiness", func() bool { return pod.Log.Count(readyLine) > 0 })
	w.pods = append(w.pods, pod)
}

// awaitOldMembers returns when all pods, which must be old consumers, have joined the group. Sekali cannot see one before.
func (w *world) awaitOldMembers() {
	w.t.Helper()
	for _, pod := range w.pods {
		pod.Until(w.t, "its join", func() bool { return pod.Log.Count(joinedLine) > 0 })
	}
}

func (w *world) endOldestPod(signal syscall.Signal) {
	w.t.Helper()
	testkit.Must(w.t, w.pods[0].Signal(signal))
	testkit.Until(w.t, "the pod to end", func() bool { return !w.pods[0].Alive() })
	w.pods = w.pods[1:]
}

// rollOut ends an old pod only after a new pod is ready. It calls halfway while both programs run.
func (w *world) rollOut(p program, halfway func()) {
	w.t.Helper()
	for i := range replicas {
		w.startPod(p)
		if i == 1 {
			halfway()
		}
		w.endOldestPod(syscall.SIGTERM)
	}
}

// sekali returns the CLI's output in one line.
func (w *world) sekali(args ...string) (string, error) {
	cmd := exec.CommandContext(w.t.Context(), w.cli, args...)
	cmd.Env = append(os.Environ(), "SEKALI_INBOX_STOCK="+w.DSN, "SEKALI_BROKER_URL="+w.url())
	out, err := cmd.CombinedOutput()

	return strings.Join(strings.Fields(string(out)), " "), err
}

// forEachConsumer runs a command in which the word CONSUMER stands for the consumer's name.
func (w *world) forEachConsumer(command string) {
	w.t.Helper()
	for _, topic := range w.Topics {
		w.change(strings.ReplaceAll(command, "CONSUMER", topic+".stock"))
	}
}

func (w *world) change(command string) {
	w.t.Helper()
	if out, err := w.sekali(strings.Fields(command + " --who test --why guide")...); err != nil {
		w.t.Fatalf("sekali %s: %v\n%s", command, err, out)
	}
}

// awaitStatus returns the first status that has the words.
func (w *world) awaitStatus(words string) (status string) {
	w.t.Helper()
	says := func() bool {
		status, _ = w.sekali("status")
		return strings.Contains(status, words)
	}
	if !testkit.Poll(testkit.Patience, says) {
		w.t.Fatalf("the status does not say %q: %s", words, status)
	}

	return status
}

// audit wants one effect for each record, in the order of its key. Only the redriven record may be late.
func (w *world) audit(redriven int) {
	w.t.Helper()
	w.await("(SELECT DISTINCT n FROM effects) e", w.sent)
	for len(w.pods) > 0 {
		w.endOldestPod(syscall.SIGTERM)
	}

	doubled := w.count("effects") - w.sent
	swapped := w.count(fmt.Sprintf(
		"(SELECT n, lag(n) OVER (PARTITION BY n %% %d ORDER BY id) FROM effects WHERE n <> %d) e WHERE lag > n", keys, redriven))
	w.t.Logf("%d records, %d by the old consumer", w.sent, w.count("effects WHERE who = 'old'"))
	if doubled+swapped > 0 {
		w.t.Errorf("%d effects are doubled, and %d out of order", doubled, swapped)
	}
}
