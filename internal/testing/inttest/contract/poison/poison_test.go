package poison

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOneMessageOf400CrashesTheProcess(t *testing.T) {
	t.Parallel()
	for name, url := range map[string]func(testing.TB) string{
		"activemq": testkit.ActiveMQURL, "artemis": testkit.ArtemisURL, "rabbitmq-classic": testkit.NewVirtualHost,
		"in-process": func(testing.TB) string { return service.InProcess },
	} {
		t.Run(name, func(t *testing.T) {
			testkit.FullOnly(t)
			t.Parallel()
			scenario{Broker: url(t), Messages: 400, Poison: []int{200}}.run(t, 6)
		})
	}
}

// The sixth record kills the process, and 19 records with its key wait behind it.
func TestOneKafkaRecordOf200CrashesTheProcess(t *testing.T) {
	url := testkit.KafkaURL(t) + "?start=oldest&session_timeout=3s"
	t.Parallel()
	scenario{Broker: url, Messages: 200, Poison: []int{195}, RecordKeys: 10}.run(t, 6)
}

func TestTwoMessagesCrashTheProcessBesideASecondQueue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	scenario{Broker: testkit.ActiveMQURL(t), Messages: 40, Poison: []int{20, 21}, Neighbors: 10}.run(t, 12)
}

func TestEachKindOfHandlerCountsCrashes(t *testing.T) {
	t.Parallel()
	for handler, mostDeaths := range map[string]int{"batch": 6, "call": 6, "keyless": 6, "retry": 6, "ordered": 7} {
		t.Run(handler, func(t *testing.T) {
			testkit.FullOnly(t)
			t.Parallel()
			scenario{Broker: testkit.ActiveMQURL(t), Handler: handler, Messages: 12, Poison: []int{12}}.run(t, mostDeaths)
		})
	}
}

// run restarts the service after each crash, until all messages are done.
func (s scenario) run(t *testing.T, mostDeaths int) {
	s.Database, s.Topic = testkit.NewPostgresDatabase(t), testkit.Name(t)
	db := testkit.Pool(t, "pgx", s.Database)
	testkit.Exec(t, db, "CREATE TABLE effects (n INTEGER)")
	count := func(query string) int { return testkit.Count(t, db, query) }

	var log testkit.Log
	producer := s
	if producer.Publish = true; producer.process(t.Context(), &log) != 0 {
		t.Fatal(log.String())
	}

	var deaths atomic.Int64
	var instances sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for range max(1, s.Instances) {
		instances.Go(func() {
			defer stop()
			for ctx.Err() == nil && s.process(ctx, &log) == crashStatus {
				if int(deaths.Add(1)) > mostDeaths {
					return
				}
			}
		})
	}

	const effects, letters = "SELECT count(DISTINCT n) FROM effects", "SELECT count(*) FROM sekali_dead_letters"
	innocent := s.Messages + s.Neighbors - len(s.Poison)
	done := func() bool { return count(effects) == innocent && count(letters) >= len(s.Poison) }
	testkit.Poll(4*time.Minute, func() bool { return ctx.Err() != nil || done() })
	stop()
	instances.Wait()

	t.Logf("%d deaths, %d effects, %d dead letters", deaths.Load(), count(effects), count(letters))
	explained := count(letters + " WHERE error_text LIKE '%crashes the process%redrive%'")
	if !done() || int(deaths.Load()) > mostDeaths || explained != count(letters) {
		t.Fatalf("want at most %d deaths, %d effects, and a letter with its reason for each of %v:\n%s",
			mostDeaths, innocent, s.Poison, log.String())
	}

	// A crash makes the relay send copies, which only a key can identify.
	all := count("SELECT count(*) FROM effects")
	if s.Handler != "keyless" && (all != innocent || explained != len(s.Poison)) {
		t.Errorf("%d effects of %d messages, and %d dead letters", all, innocent, explained)
	}
}

// process runs the service until ctx ends, and returns its exit status.
func (s scenario) process(ctx context.Context, log *testkit.Log) int {
	text, err := json.Marshal(s) //nolint:musttag // only this binary reads it
	check(err)

	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), scenarioVariable+"="+string(text)), log
	stdin, err := cmd.StdinPipe()
	check(err)
	cmd.Cancel, cmd.WaitDelay = stdin.Close, time.Minute
	cmd.Run()

	return cmd.ProcessState.ExitCode()
}
