package crashes

import (
	"cmp"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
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
	s.Driver = cmp.Or(s.Driver, "pgx")
	s.Database = testinbox.NewServiceSource(t, s.Driver)
	s.Topic = testkit.Name(t)
	db := testkit.Pool(t, s.Driver, s.Database)
	testkit.Exec(t, db, "CREATE TABLE effects (n INTEGER)")
	count := func(query string) int { return testkit.Count(t, db, query) }

	producer := s
	producer.Publish = true
	producer.start(t).AwaitSuccess(t)

	const effects, letters = "SELECT count(DISTINCT n) FROM effects", "SELECT count(*) FROM sekali_dead_letters"
	innocent := s.Messages + s.Neighbors - len(s.Poison)
	done := func() bool { return count(effects) == innocent && count(letters) >= len(s.Poison) }
	deaths := s.supervise(t, mostDeaths, done)

	t.Logf("%d deaths, %d effects, %d dead letters", deaths, count(effects), count(letters))
	explained := count(letters + " WHERE error_text LIKE '%crashes the process%redrive%'")
	if !done() || deaths > mostDeaths || explained != count(letters) {
		t.Fatalf("want at most %d deaths, %d effects, and a letter with its reason for each of %v",
			mostDeaths, innocent, s.Poison)
	}

	// A crash makes the relay send copies, which only a key can identify.
	all := count("SELECT count(*) FROM effects")
	if s.Handler != "keyless" && (all != innocent || explained != len(s.Poison)) {
		t.Errorf("%d effects of %d messages, and %d dead letters", all, innocent, explained)
	}
}

func (s scenario) start(t *testing.T) *process.Process {
	return process.Start(t, asPoisoned.Command(t, s))
}

// supervise runs the instances and restarts each that crashes, until done or more than mostDeaths. Then it stops them.
func (s scenario) supervise(t *testing.T, mostDeaths int, done func() bool) (deaths int) {
	instances := make([]*process.Process, max(1, s.Instances))
	for i := range instances {
		instances[i] = s.start(t)
	}

	testkit.Poll(10*time.Minute, func() bool {
		for i, in := range instances {
			if in.Alive() {
				continue
			}
			if in.Cmd.ProcessState.ExitCode() != crashStatus {
				t.Fatalf("an instance has ended with %s", in.Cmd.ProcessState)
			}
			deaths++
			instances[i] = s.start(t)
		}
		return deaths > mostDeaths || done()
	})

	for _, in := range instances {
		in.Signal(syscall.SIGTERM)
		testkit.Until(t, "an instance has stopped", func() bool { return !in.Alive() })
		if in.Cmd.ProcessState.ExitCode() == crashStatus {
			deaths++
		}
	}

	return deaths
}
