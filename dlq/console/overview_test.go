package console

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var noon = time.Date(2026, 3, 1, 12, 0, 20, 0, time.UTC)

// processed returns buckets that end with the unfinished one.
func processed(span history.Span, counts ...int64) (buckets []history.Bucket) {
	for i, n := range counts {
		if start := noon.Truncate(span.Step()).Add(time.Duration(i+1-len(counts)) * span.Step()); n > 0 {
			buckets = append(buckets, history.Bucket{Start: start, Counts: history.Counts{Processed: n}})
		}
	}
	return buckets
}

// points reads the line of processed messages back: the step at which it begins, and its values.
func points(g *graph) (from int, values []float64) {
	numbers := regexp.MustCompile(`-?\d+`).FindAllString(g.Series[0].Line, -1)
	y := 0
	for i := 1; i < len(numbers); i += 2 {
		dy, _ := strconv.Atoi(numbers[i])
		if y += dy; i == 1 {
			from, _ = strconv.Atoi(numbers[0])
		} else {
			values = append(values, float64(graphHeight-y)*g.Top/graphHeight)
		}
	}
	return from / 2, values
}

func TestAGraphDrawsOnlyWhatIsKnown(t *testing.T) {
	for name, c := range map[string]struct {
		span     history.Span
		counts   []int64
		complete bool
		from     int
		want     []float64
	}{
		"the unfinished minute is no drop":  {history.Hour, []int64{100, 100, 30}, true, 57, []float64{100, 100}},
		"a rise shows at once":              {history.Hour, []int64{100, 10, 30}, true, 57, []float64{100, 10, 30}},
		"so do the first messages":          {history.Hour, []int64{100}, true, 59, []float64{100}},
		"an idle consumer is at zero":       {history.Hour, []int64{100, 0, 50, 0, 0}, true, 55, []float64{100, 0, 50, 0}},
		"a release without history is not":  {history.Hour, []int64{100, 50, 0, 0}, false, 56, []float64{100, 50}},
		"a day is in messages per minute":   {history.Day, []int64{1500, 750, 1}, true, 93, []float64{100, 50}},
		"nothing recorded is not zero":      {history.Hour, nil, true, 0, nil},
		"one in a million is above nothing": {history.Hour, []int64{1e6, 1, 0}, true, 57, []float64{1e6, 5000}},
	} {
		if from, got := points(newGraph(c.span, noon, c.complete, processed(c.span, c.counts...))); from != c.from || !slices.Equal(got, c.want) {
			t.Errorf("%s: %v from step %d, want %v from %d", name, got, from, c.want, c.from)
		}
	}
}

func TestEveryLineFitsItsScale(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		span, counts := []history.Span{history.Hour, history.Day}[random.IntN(2)], make([]int64, random.IntN(120))
		for i, most := 0, int64(1)<<random.IntN(30); i < len(counts); i++ {
			counts[i] = random.Int64N(most + 1)
		}
		skew := time.Duration(random.IntN(7)-3) * time.Minute
		g := newGraph(span, noon.Add(skew), random.IntN(2) == 0, processed(span, counts...))

		from, values := points(g)
		if peak := g.Series[0].Peak; from+len(values) > len(g.Steps) || g.Top < peak || g.Top > max(1, 2*peak) ||
			slices.ContainsFunc(values, func(v float64) bool { return v < 0 || v > g.Top }) {
			t.Fatalf("%v: %v from step %d, on a scale of %v", counts, values, from, g.Top)
		}
	}
}

// busy returns a healthy system with a full history.
func busy(span history.Span, services, queuesEach int) *snapshot {
	s, random := &snapshot{Health: health.Health{At: noon, Span: span}}, rand.New(rand.NewPCG(3, 4))
	for i := range services {
		in := queues.Instance{Database: "db", Service: fmt.Sprint("service-", i), Process: "host/1", Seen: noon}
		s.Instances = append(s.Instances, in)
		for j := range queuesEach {
			name := fmt.Sprintf("queue-%d-%d", i, j)
			buckets := processed(span, slices.Repeat([]int64{1}, int(time.Duration(span)/span.Step()))...)
			for k := range buckets {
				buckets[k].Counts = history.Counts{Processed: random.Int64N(999), Duplicate: random.Int64N(99), Failed: random.Int64N(9)}
			}
			s.Queues = append(s.Queues, queues.Queue{
				Status: dlq.Status{Queue: name, Inbox: "db", Consumer: name, State: dlq.Runs, Broker: &dlq.Depth{Consumers: 1}},
				Name:   name, Service: in.Service, Instances: []queues.Instance{in},
				History: &history.Consumer{Buckets: buckets}, Retries: queues.Retries{Known: true},
				Delay: queues.Delay{Known: true},
			})
		}
	}
	return s
}

func render(t testing.TB, s *snapshot, address string) string {
	t.Helper()
	_, query, _ := strings.Cut(address, "?")
	values, err := url.ParseQuery(query)
	testkit.Must(t, err)
	v := overview(s, values)
	v.Operator = "ada"

	var page strings.Builder
	testkit.Must(t, templates.ExecuteTemplate(&page, "page", v))
	return page.String()
}

func TestALargeSystemShowsWhatNeedsAnOperatorFirst(t *testing.T) {
	s := busy(history.Hour, 10, 20)
	s.Queues[45].Retries.Count = 2
	s.Queues[66].State = dlq.PausedByOperator
	s.Queues[150].Failing = &queues.Failing{Failed: 3, Of: 9}
	s.Queues[199].State = dlq.Absent

	page := render(t, s, "")
	var rows []string
	for _, row := range regexp.MustCompile(`<td class="name"><a [^>]*>([^<]*)`).FindAllStringSubmatch(page, 10) {
		rows = append(rows, row[1])
	}
	want := "queue-9-19,19 queues,queue-7-10,19 queues,queue-3-6,19 queues,queue-2-5,19 queues,20 queues,20 queues"
	if strings.Join(rows, ",") != want || len(page) > 60<<10 {
		t.Errorf("%d bytes with the rows %q", len(page), rows)
	}

	if page := render(t, s, scope{}.ToService("service-9", "db")); strings.Count(page, `<td class="name">`) != 20 ||
		strings.Count(page, "data-problem") != 1 {
		t.Errorf("want the 20 queues and the problem of one service:\n%s", page)
	}
}

func TestWhatWasNotReadIsNeitherZeroNorGreen(t *testing.T) {
	for want, change := range map[string]func(s *snapshot){
		`"Processed"><small>unknown<`: func(s *snapshot) { s.Queues[0].History = nil },
		`"Failed"><small>unknown<`:    func(s *snapshot) { s.Queues[0].Instances[0].Unrecorded = true },
		`"Instances"><small>unknown<`: func(s *snapshot) { s.Queues[0].Instances = nil },
		`"Backlog"><small>unknown<`:   func(s *snapshot) { s.Queues[0].Broker = nil },
		`"Delay"><small>unknown<`:     func(s *snapshot) { s.Queues[0].Delay.Known = false },
		`"Retrying"><small>unknown<`:  func(s *snapshot) { s.Queues[0].Retries.Known = false },
		`"Dead letters"><small>unknown<`: func(s *snapshot) {
			s.Unknown = []system.Unknown{{Kind: system.OwnLetters, Name: "db", Err: errors.New("down")}}
		},
		"Dead letters</dt><dd>0 <small>or more<": func(s *snapshot) {
			s.Unknown = []system.Unknown{{Kind: system.PartInbox, Name: "other", Err: errors.New("down")}}
		},
	} {
		s := busy(history.Hour, 1, 1)
		change(s)
		if page := render(t, s, ""); !strings.Contains(page, want) || !s.Healthy() && strings.Contains(page, "headline good") {
			t.Errorf("want %s and no green:\n%s", want, page)
		}
	}
}

func TestNoRowIsGreenUnderAProblemThatConcernsIt(t *testing.T) {
	down := errors.New("down")
	for name, c := range map[string]struct {
		change func(s *snapshot)
		green  int // of two services with two queues each
	}{
		"nothing": {func(*snapshot) {}, 4},
		"the broker": {func(s *snapshot) {
			s.Unknown = []system.Unknown{{Kind: system.TheBroker, Err: down}}
			for i := range s.Queues {
				s.Queues[i].Broker = nil
			}
		}, 0},
		"its database":     {func(s *snapshot) { s.Unknown = []system.Unknown{{Kind: system.PartOutbox, Name: "db", Err: down}} }, 0},
		"another database": {func(s *snapshot) { s.Unknown = []system.Unknown{{Kind: system.PartOutbox, Name: "x", Err: down}} }, 4},
		"a stalled instance": {func(s *snapshot) {
			s.Instances[0].Stalls = []history.Stall{{Since: noon, Text: "the broker does not answer"}}
		}, 2},
		"restarts": {func(s *snapshot) { s.Restarts = []health.Restarts{{Database: "db", Service: "service-1", Count: 3}} }, 2},
	} {
		s := busy(history.Hour, 2, 2)
		c.change(s)

		page := render(t, s, "")
		if green := strings.Count(page, `"state good"`); green != c.green {
			t.Errorf("%s: %d rows are green, want %d", name, green, c.green)
		}
		if strings.Contains(page, "is not connected") {
			t.Errorf("%s: the page asks for the URL of a broker that the console has", name)
		}
	}
}

func TestABacklogThatOnlyTheApplicationSeesHasNoFigures(t *testing.T) {
	s := busy(history.Hour, 1, 2)
	hide := func(q *queues.Queue) {
		q.BrokerName = "watermill"
		q.Broker = nil
		q.Delay = queues.Delay{}
		q.Stored.NoLetters = true
	}

	hide(&s.Queues[0])
	mixed := render(t, s, "")
	testkit.Says(t, mixed, "See its broker for the backlog", "Backlog</dt><dd>0 <small>or more")

	hide(&s.Queues[1])
	alone := render(t, s, "")
	testkit.Says(t, alone, "Not counted: the backlog of 2 queues")
	if strings.Contains(alone, ">Backlog<") || strings.Contains(alone, ">Delay<") || strings.Contains(mixed+alone, ">unknown<") {
		t.Errorf("figures that cannot be known are shown:\n%s\n%s", mixed, alone)
	}

	s.Queues[1].Retries.Behind = 37
	testkit.Says(t, render(t, s, ""), `"Backlog">37 <small>or more`)
}

func TestEveryVerdictAndStateIsExplained(t *testing.T) {
	for _, v := range dlq.Verdicts() {
		if verdictMeaning(v) == "" {
			t.Errorf("verdict %s has no meaning", v)
		}
	}
	for _, s := range dlq.States() {
		if stateMeaning(s) == "" {
			t.Errorf("state %s has no meaning", s)
		}
	}
}

func TestNamesAndErrorsStayText(t *testing.T) {
	const hostile = `"'><x-evil a=b>&queue=#?`
	s := busy(history.Hour, 1, 2)
	failure := history.Failure{Text: hostile, Count: 1, First: noon, Last: noon}
	q := &s.Queues[0]
	q.Name, q.Consumer, q.Service, q.Inbox, q.Why, q.LastError = hostile, hostile, hostile, hostile, hostile, &failure
	q.Instances = []queues.Instance{{Process: hostile, Stalls: []history.Stall{{Text: hostile}}}}
	q.History.Errors = []history.Failure{failure}
	q.Retries = queues.Retries{Known: true, Count: 7, Since: noon, Errors: q.History.Errors}

	for _, address := range []string{"", scope{}.ToQueue(*q), scope{}.ToService(hostile, hostile)} {
		if page := render(t, s, address); strings.Contains(page, "<x-evil") || !strings.Contains(page, "retrying since") {
			t.Errorf("%s:\n%s", address, page)
		}
	}
}

// troubled returns a system with a queue that is behind, two bad endpoints, restarts and an unread topic.
func troubled() *snapshot {
	s := busy(history.Hour, 2, 2)
	s.Queues, s.Endpoints = s.Queues[:2], s.Queues[2:]
	s.Queues[0].Broker.Waiting = 4981
	s.Queues[0].Delay = queues.Delay{
		Known: true, Behind: true, Value: 332 * time.Minute, Limit: 5 * time.Minute, Waiting: 4981, PerMinute: 15,
	}
	s.Endpoints[0].Failing = &queues.Failing{Failed: 9, Of: 9}
	s.Endpoints[0].History.Errors = []history.Failure{{Text: "status 500", Count: 9, First: noon, Last: noon}}
	s.Endpoints[1].State, s.Endpoints[1].Why = dlq.Absent, "start its service"
	s.Restarts = []health.Restarts{{Database: "db", Service: "dying", Count: 20, Last: noon}}
	s.Unread = []health.UnreadTopic{{
		Database: "db", Service: "service-0", Topic: "ship.requests", Queue: "ship.requests", Waiting: 1060,
		Repair: advice.Textf("correct the topic"),
	}}
	return s
}

func TestTheLinkOfAProblemLeadsToItsExplanation(t *testing.T) {
	s := troubled()
	want := map[problem.Kind][]string{
		problem.KindBehind:     {"Delay</dt><dd><b>5.5h", "at 15 a minute", `class="bars"`},
		problem.KindFailing:    {"Requests per minute", "status 500"},
		problem.KindAbsent:     {"Requests per minute", "start its service"},
		problem.KindRestarting: {"20 instances ended"},
		problem.KindUnread:     {"ship.requests", count(1060), "correct the topic"},
	}
	for _, p := range s.Problems() {
		address, anchor, _ := strings.Cut(scope{}.ToProblem(p), "#")
		page := regexp.MustCompile(`(?s)<div class="top">.*?</div>|<section class="problems".*?</section>`).
			ReplaceAllString(render(t, s, address), "") // the headline and the list repeat the problem itself
		if !strings.HasPrefix(address, "./") || anchor != "" && !strings.Contains(page, `id="`+anchor+`"`) {
			t.Errorf("%s leads to %s#%s", p.Kind, address, anchor)
		}
		testkit.Says(t, page, want[p.Kind]...)
		delete(want, p.Kind)
	}
	if len(want) > 0 {
		t.Errorf("problems are missing: %v", want)
	}
}

func TestTheBacklogCountsEachQueueOnceAndEndsWithThePresent(t *testing.T) {
	s := busy(history.Hour, 1, 3)
	s.Queues[1].Queue = s.Queues[0].Queue
	for i := range s.Queues {
		s.Queues[i].Broker.Waiting = 3
		s.Queues[i].Backlog.Points = []history.Point{
			{Start: noon.Add(-time.Hour), Waiting: 99}, {Start: noon.Add(-2 * time.Minute), Waiting: 10},
			{Start: noon, Waiting: 7},
		}
	}

	if got := s.backlogGraph(s.Queues).Waiting; !slices.Equal(got, append(make([]int64, 57), 20, 0, 6)) {
		t.Errorf("the steps have %v", got)
	}
	if s.backlogGraph([]queues.Queue{{Name: "uncounted"}}) != nil {
		t.Error("a queue that was never counted has a graph")
	}
}

// BenchmarkOverview is without the databases.
func BenchmarkOverview(b *testing.B) {
	for _, c := range []struct {
		services, queues int
		state            dlq.ConsumerState
	}{{10, 20, dlq.Runs}, {10, 20, dlq.Absent}, {200, 1, dlq.Runs}} {
		b.Run(fmt.Sprintf("%dx%d/%s", c.services, c.queues, c.state), func(b *testing.B) {
			s, size := busy(history.Day, c.services, c.queues), 0
			for i := range s.Queues {
				s.Queues[i].State = c.state
			}
			for b.Loop() {
				size = len(render(b, s, "?span=day"))
			}
			b.ReportMetric(float64(size)/1000, "kB/page")
		})
	}
}
