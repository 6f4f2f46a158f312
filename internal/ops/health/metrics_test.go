package health

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/alerts"
)

// runningQueue is that of a healthy consumer, of which everything is known.
func runningQueue(name string) queues.Queue {
	status := dlq.Status{Queue: name, Inbox: "main", Consumer: name, State: dlq.Runs, Processes: 2, Broker: &dlq.Depth{}}
	return queues.Queue{
		Status: status, Name: name, Service: "shop", History: new(history.Consumer), Retries: queues.Retries{Known: true},
	}
}

func TestMetricsHaveTheDepthsAndTheProblems(t *testing.T) {
	now, q := time.Now(), runningQueue("stock")
	q.Broker = &dlq.Depth{Waiting: 7, Dead: 3, DeadIn: map[string]int{"stock.dead": 3}}
	q.Letters, q.DyingSince, q.Retries.Count, q.Rate.Processed = 21, now.Add(-time.Hour), 4, 90
	h := Health{
		At: now, Queues: []queues.Queue{q}, Instances: []queues.Instance{{Database: "main", Service: "shop"}},
		Outboxes:  []OutboxHealth{{Database: "main", Waiting: 5, Oldest: now.Add(-time.Minute), Aside: 6}},
		Uncertain: []ledgers.UncertainCalls{{Database: "main", Consumer: "stock", Count: 8}},
		Order:     []WaitingGroups{{Database: "main", Consumer: "stock", Groups: 2, Held: 9, Since: now.Add(-time.Second)}},
	}

	const (
		service  = `{database="main",service="shop"`
		consumer = service + `,consumer="stock"`
		queue    = consumer + `,queue="stock"`
	)
	text := h.Metrics()
	testkit.Says(t, text,
		"sekali_healthy{scope=\"system\"} 0\n",
		"sekali_problems"+queue+",kind=\"dead_letters\"} 1\n",
		"sekali_problems"+service+",kind=\"outbox_stuck\"} 1\n",
		"sekali_service_instances"+service+"} 1\n",
		"sekali_queue_instances"+queue+"} 2\n",
		"sekali_queue_waiting"+queue+"} 7\n",
		"sekali_queue_retrying"+queue+"} 4\n",
		"sekali_queue_dead_letters"+queue+",state=\"collected\"} 21\n",
		"sekali_queue_dead_letters"+queue+",state=\"uncollected\"} 3\n",
		"sekali_queue_dead_letter_age_seconds"+queue+"} 3600\n",
		"sekali_queue_messages_per_second"+queue+",outcome=\"processed\"} 1.5\n",
		"sekali_system_outbox_waiting"+service+"} 5\n",
		"sekali_system_outbox_age_seconds"+service+"} 60\n",
		"sekali_system_outbox_aside"+service+"} 6\n",
		"sekali_system_uncertain_calls"+consumer+"} 8\n",
		"sekali_system_order_waiting_groups"+consumer+"} 2\n",
		"sekali_system_order_held"+consumer+"} 9\n",
		"sekali_system_order_age_seconds"+consumer+"} 1\n",
	)
	if report, err := alerts.Promtool(t, text, "check", "metrics"); err != nil {
		t.Errorf("%v: %s", err, report)
	}
}

func TestWhatWasNotReadHasNoSeries(t *testing.T) {
	q := runningQueue("stock")
	q.Broker, q.History, q.Retries = nil, nil, queues.Retries{}
	down := errors.New("dial 10.1.2.3: refused")

	for _, table := range []system.Unknown{{Kind: system.LettersTable, Err: down}, {Kind: system.OwnLetters, Name: "main", Err: down}} {
		text := Health{Queues: []queues.Queue{q}, Unknown: []system.Unknown{{Kind: system.TheBroker, Err: down}, table}}.Metrics()

		testkit.Says(t, text, `{kind="unreachable",part="the broker"} 1`, `part="`+table.What()+`"} 1`, `{scope="system"} 0`)
		for _, unknown := range []string{"waiting", "retrying", "dead_letter", "per_second", "service_instances", "refused"} {
			if strings.Contains(text, unknown) {
				t.Errorf("the metrics have %q:\n%s", unknown, text)
			}
		}
	}
}

func TestAnExporterThatWatchesNothingIsNotHealthy(t *testing.T) {
	text := Health{}.Metrics()
	testkit.Says(t, text, `sekali_healthy{scope="system"} 0`)
	testkit.Says(t, Health{Queues: []queues.Queue{runningQueue("stock")}}.Metrics(), `sekali_healthy{scope="system"} 1`)
	testkit.Says(t, fmt.Sprint(alerts.Firing(t, text)), "SekaliExporterEmpty")
}

func total(samples []gauges.Sample, f *gauges.Family) (sum int64, series int) {
	for _, s := range samples {
		if s.Family == f {
			sum, series = sum+int64(s.Value), series+1
		}
	}

	return sum, series
}

func TestDeadLettersCountOnceInABoundedNumberOfSeries(t *testing.T) {
	var h Health
	for _, name := range []string{"stock", "mail"} {
		q := runningQueue(name)
		q.Broker = &dlq.Depth{Dead: 3, DeadIn: map[string]int{"shared": 3}, UnstorableIn: map[string]int{"refused": 1}}
		h.Queues = append(h.Queues, q)
	}
	for i := range 1000 {
		h.Queues = append(h.Queues, queues.Queue{Name: fmt.Sprint("amq.gen-", i), Status: dlq.Status{Letters: 2}})
	}

	samples := h.Gauges()
	if sum, _ := total(samples, gauges.DeadLetters); sum != 2004 || sum != h.Dead() {
		t.Errorf("the metrics have %d dead letters, and the status %d", sum, h.Dead())
	}
	if sum, _ := total(samples, gauges.Problems); int(sum) != len(h.Problems()) {
		t.Errorf("the metrics have %d problems, and the status %d", sum, len(h.Problems()))
	}
	if len(samples) > 200 {
		t.Errorf("there are %d series", len(samples))
	}
}

func TestAnyNameIsALabel(t *testing.T) {
	var h Health
	for _, name := range []string{`a"} 1`, `back\`, "two\nlines", "bad\xff", "bad\xfe", "{{ü}}, #\t\r"} {
		q := runningQueue(name)
		q.Letters = 1
		h.Queues = append(h.Queues, q)
	}

	if report, err := alerts.Promtool(t, h.Metrics(), "check", "metrics"); err != nil {
		t.Errorf("%v: %s", err, report)
	}
	if sum, series := total(h.Gauges(), gauges.DeadLetters); sum != 6 || series != 2*5 { // the invalid names are one
		t.Errorf("%d letters in %d series", sum, series)
	}
}

// kinds returns the values of all constants of type problem.Kind.
func kinds(t *testing.T) (all []problem.Kind) {
	t.Helper()
	source, err := os.ReadFile("../problem/problem.go")
	testkit.Must(t, err)

	states := map[string]problem.Kind{
		"Kind(dlq.Absent)": problem.KindAbsent, "Kind(dlq.Silent)": problem.KindSilent,
		"Kind(dlq.PausedByOperator)": problem.KindPaused, "Kind(dlq.StoppedItself)": problem.KindStopped,
	}
	for _, match := range regexp.MustCompile(`(?m)^\tKind\w+ +(?:Kind )?= (\S+)`).FindAllStringSubmatch(string(source), -1) {
		word, err := strconv.Unquote(match[1])
		if err != nil {
			word = string(states[match[1]])
		}
		all = append(all, problem.Kind(word))
	}
	if !slices.Contains(all, problem.KindFailing) || slices.Contains(all, "") {
		t.Fatalf("the kinds were misread: %q", all)
	}

	return all
}

func TestEachKindOfProblemHasOneAlertThatNamesItsCause(t *testing.T) {
	causes := map[problem.Kind]string{
		problem.KindAbsent: "stock is absent", problem.KindSilent: "stock is silent", problem.KindPaused: "paused stock",
		problem.KindStopped: "stock has stopped", problem.KindFailing: "stock are failing", problem.KindStalled: "stock is stalled",
		problem.KindBacklog: "orders has a backlog", problem.KindDeadLetters: "orders has dead letters",
		problem.KindBehind: "orders is behind", problem.KindRestarting: "shop keep dying", problem.KindUnread: "No consumer reads orders",
		problem.KindSilentInstance: "An instance of shop is silent",
		problem.KindMayLose:        "of shop can lose messages",
		problem.KindJobFailing:     "of shop keeps failing",
		problem.KindRefusedWrites:  "refuses statements or events of shop",
		problem.KindUnstorable:     "refused dead letters", problem.KindUncounted: "orders are not counted",
		problem.KindOutboxStuck: "shop is stuck", problem.KindOutboxRefused: "refused messages of shop",
		problem.KindUncertain: "stock has uncertain calls", problem.KindOrderGap: "stock wait for a missing number",
		problem.KindCopy:       "database of shop may be a copy",
		problem.KindRecovering: "recovery of shop", problem.KindMissing: "missing at stock", problem.KindUnreachable: "Unreachable: the broker",
	}

	var set gauges.Set
	set.Add(gauges.Healthy, 0, "system")
	for _, kind := range kinds(t) {
		set.Add(gauges.Problems, 1, "main", "shop", "stock", "orders", string(kind), string(system.TheBroker))
	}
	firing := alerts.Firing(t, gauges.Text(set.Samples), Health{Queues: []queues.Queue{runningQueue("stock")}}.Metrics())

	for _, kind := range kinds(t) {
		own := slices.DeleteFunc(slices.Clone(firing[0]), func(a alerts.Alert) bool { return a.Labels["kind"] != string(kind) })
		if len(own) != 1 || causes[kind] == "" || !strings.Contains(own[0].Summary, causes[kind]) {
			t.Errorf("%s has the alerts %v, and needs one that says %q", kind, own, causes[kind])
		}
	}
	if len(firing[1]) > 0 {
		t.Errorf("a healthy system has the alerts %v", firing[1])
	}
}

func TestAnOutboxWithoutARelayAloneIsNotHealthy(t *testing.T) {
	for relay, want := range map[string]string{"": "0", "RabbitMQ": "1"} {
		h := Health{Outboxes: []OutboxHealth{{Database: "shop", Relay: relay}}}
		if !strings.Contains(h.Metrics(), `sekali_healthy{scope="system"} `+want) || (h.Headline() == "Healthy") != (want == "1") {
			t.Errorf("with the relay %q, the headline is %q:\n%s", relay, h.Headline(), h.Metrics())
		}
	}
}

// Metrics returns the Gauges as the console serves them.
func (h Health) Metrics() string { return gauges.Text(h.Gauges()) }
