//go:build long

package contract

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// electionTimeout ends a wait that includes the cluster's elections.
const electionTimeout = 3 * time.Minute

// replicatedLog is a topic with one partition, which any of its replicas may lead. Each record is a number.
type replicatedLog struct {
	t     *testing.T
	admin *kgo.Client
	name  string
}

func newReplicatedLog(t *testing.T, admin *kgo.Client, name string, replicas ...int32) replicatedLog {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: name, NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}},
		Configs: []kmsg.CreateTopicsRequestTopicConfig{
			{Name: "min.insync.replicas", Value: new("1")}, {Name: "unclean.leader.election.enable", Value: new("true")},
		},
	}}
	answer, err := request.RequestWith(t.Context(), admin)
	testkit.Must(t, err)
	testkit.Must(t, kerr.ErrorForCode(answer.Topics[0].ErrorCode))

	return replicatedLog{t, admin, name}
}

func (l replicatedLog) produce(from, to int) {
	l.t.Helper()
	var records []*kgo.Record
	for n := from; n < to; n++ {
		id := []byte(strconv.Itoa(n))
		records = append(records, &kgo.Record{
			Topic: l.name, Key: id, Value: id, Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}},
		})
	}

	ctx, cancel := context.WithTimeout(l.t.Context(), electionTimeout)
	defer cancel()
	testkit.Must(l.t, l.admin.ProduceSync(ctx, records...).FirstErr())
}

// logReader is a service with its own database, which stores each number of a replicatedLog.
type logReader struct {
	t                     *testing.T
	name, topic, url, dsn string
	db                    *sql.DB
	app                   *service.App
	log                   testkit.Log
	stop                  func()
	cutOff                atomic.Bool // no new connection reaches Kafka
	stuck                 atomic.Bool // the handler of number 5 waits
}

func (l replicatedLog) reader(name string) *logReader {
	r := &logReader{t: l.t, name: name, topic: l.name, dsn: testkit.NewPostgresDatabase(l.t)}
	r.url = "kafka://" + strings.Join(l.admin.OptValue(kgo.SeedBrokers).([]string), ",") + kafkaQuery
	r.db = testkit.Pool(l.t, "pgx", r.dsn)
	testkit.Exec(l.t, r.db, "CREATE TABLE effects (n int)")
	r.start()

	return r
}

func (r *logReader) dial(ctx context.Context, network, host string) (net.Conn, error) {
	if r.cutOff.Load() {
		return nil, &net.OpError{Op: "dial", Net: network, Err: errors.New("cut off")}
	}

	return new(net.Dialer).DialContext(ctx, network, host)
}

func (r *logReader) start() {
	r.t.Helper()
	c := service.Config{Name: r.name, Migrate: true, Keep: 30 * service.Day, Logger: r.log.Logger()}
	c.Router.CloseTimeout = time.Second // then it cancels a stuck handler
	b, err := kafka.New(r.url, kafka.Config{Service: r.name, Logger: c.Logger, ClientOptions: []kgo.Opt{kgo.Dialer(r.dial)}})
	testkit.Must(r.t, err)
	app, err := service.OpenOn(r.t.Context(), pginbox.Database(r.db, pginbox.Config{}), b, c)
	testkit.Must(r.t, err)

	r.app = app
	r.stop = func() {
		app.Stop(context.Background())
		app.Close()
		b.Close()
	}
	r.t.Cleanup(r.stop)

	service.Handle(app, service.Topic[int]{Name: r.topic}, func(ctx context.Context, n int) error {
		if n == 5 && r.stuck.Load() {
			<-ctx.Done()
		}
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", n)

		return err
	}, service.Options{Concurrency: 2})
	testkit.Must(r.t, app.Start(r.t.Context()))
}

// await waits for a condition on the position, and then checks the effects.
func (r *logReader) await(position string, effects int) {
	r.t.Helper()
	var row string
	reached := testkit.Poll(electionTimeout, func() (holds bool) {
		query := "SELECT o::text, (" + position + ") IS TRUE AND (SELECT count(*) FROM effects) >= $1 FROM sekali_offsets o"
		return r.db.QueryRow(query, effects).Scan(&row, &holds) == nil && holds
	})

	var all, distinct int
	testkit.Must(r.t, r.db.QueryRow("SELECT count(*), count(DISTINCT n) FROM effects").Scan(&all, &distinct))
	if !reached || all != effects || distinct != effects {
		r.t.Fatalf("%s has %d effects of %d records at %s, want %d at %s:\n%s",
			r.name, all, distinct, row, effects, position, r.log.String())
	}
}

// sekali runs the CLI, and returns what it printed, in one line.
func (r *logReader) sekali(status int, args ...string) string {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), cliPath(r.t), args...)
	cmd.Env = []string{"SEKALI_INBOX_SHOP=" + r.dsn, "SEKALI_BROKER_URL=" + r.url, "SEKALI_WHO=ada"}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		r.t.Fatalf("sekali %q for %s: %v, want status %d:\n%s", args, r.name, err, status, out)
	}

	return strings.Join(strings.Fields(string(out)), " ")
}
