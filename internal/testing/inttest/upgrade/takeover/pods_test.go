//go:build long

package takeover

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	saramaRole process.Role[settings] = "sarama"
	sekaliRole process.Role[settings] = "sekali"

	// readyLine in a pod's log stands for its readiness probe.
	readyLine = "pod is ready"
	// joinedLine in an old pod's log says that it is a member of the group, which can be long after its readiness.
	joinedLine = "pod has joined"
)

// settings are the same for all pods. One group reads all topics.
type settings struct {
	Host, Group, DSN string
	Topics           []string
}

func (s settings) url() string {
	return "kafka://" + s.Host + "?group=" + s.Group + "&uncommitted=oldest&session_timeout=10s"
}

// program returns the command of a pod. An old consumer's effect is to print the record's number.
type program func(testing.TB, settings) *exec.Cmd

func TestMain(m *testing.M) {
	saramaRole.Serve(runSarama)
	sekaliRole.Serve(runSekali)
	m.Run()
}

// spring has Java's default assignors, which include cooperative-sticky. So Kafka lets it share a group with Sekali.
func spring(protocol string) program {
	return func(t testing.TB, s settings) *exec.Cmd {
		t.Helper()
		jars := testkit.Jars(t, "internal/testing/inttest/upgrade/takeover/testdata/listener")

		return exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
			"-cp", jars+":"+jars+"/*", "sekali.Listener", s.Host, s.Group, protocol, strings.Join(s.Topics, ","))
	}
}

func runSarama(ctx context.Context, s settings) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup([]string{s.Host}, s.Group, config)
	if err != nil {
		return err
	}

	log.Print(readyLine)
	for ctx.Err() == nil {
		if err := group.Consume(ctx, s.Topics, printer{}); err != nil {
			log.Print(err)
			_ = backoff.Sleep(ctx, time.Second)
		}
	}

	return group.Close()
}

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error {
	log.Print(joinedLine)
	return nil
}

func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Printf("%s\n", record.Value)
		session.MarkMessage(record, "")
	}

	return nil
}

func runSekali(ctx context.Context, s settings) error {
	db, err := sql.Open("pgx", s.DSN)
	if err != nil {
		return err
	}
	config := service.Config{Name: "stock", Concurrency: 8, Migrate: true}
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.url(), config)
	if err != nil {
		return err
	}
	defer app.Close()

	for _, topic := range s.Topics {
		handle := func(ctx context.Context, n int) error { return book(ctx, app, n) }
		service.Handle(app, service.Topic[int]{Name: topic}, handle, service.Options{PassDeadLetters: true})
	}
	go func() {
		if testkit.Poll(testkit.Patience, func() bool { return app.Ready() == nil }) {
			log.Print(readyLine)
		}
	}()

	return app.Run(ctx)
}

// book obeys a record's row in the table faults. The fault "hang" lasts until the row is deleted.
func book(ctx context.Context, app *service.App, n int) (err error) {
	var fault string
	testkit.Poll(testkit.Patience, func() bool {
		err = app.DB().QueryRowContext(ctx, "SELECT coalesce(max(kind), '') FROM faults WHERE n = $1", n).Scan(&fault)
		return err != nil || fault != "hang"
	})

	switch {
	case err != nil:
		return err
	case fault == "retry":
		return inbox.RetryAfter(errors.New("not yet"), 10*time.Minute)
	case fault == "dead":
		return inbox.Permanent(errors.New("not like this"))
	}
	_, err = app.DB().ExecContext(ctx, "INSERT INTO effects (n, who) VALUES ($1, 'new')", n)

	return err
}
