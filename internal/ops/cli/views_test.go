package cli

import (
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/alerts"
)

// views compares what status, the console and the alerts say of situations.
type views struct {
	mu      sync.Mutex
	names   []string
	wanted  [][]string
	metrics []string
}

// wordsOfKinds are what the text of a problem has, if its alert has this kind.
var wordsOfKinds = map[problem.Kind]string{
	problem.KindSilentInstance: "has sent no heartbeat since",

	problem.KindAbsent: "is absent", problem.KindSilent: "is silent", problem.KindPaused: "is paused", problem.KindStopped: "is stopped",
	problem.KindFailing: "(messages|requests) failed", problem.KindStalled: "stalled|not ready", problem.KindBacklog: "a backlog",
	problem.KindDeadLetters: `: \d+ dead`, problem.KindUnstorable: "the database refused", problem.KindUncounted: "are not counted",
	problem.KindOutboxStuck: "unsent", problem.KindOutboxRefused: "the broker refused", problem.KindUncertain: "uncertain call",
}

// add checks status and the console. want has the beginnings of the problems, separated by |, in which * is any text.
// An empty headline is not checked.
func (v *views) add(t *testing.T, status result, get func(path string) string, want, headline string) {
	t.Helper()
	wanted, exit := strings.Split(want, "|"), exitLeft
	if want == "" {
		wanted, exit = nil, exitDone
	}
	begins := func(text, pattern string) bool {
		return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")).MatchString(text)
	}

	page := get("/")
	printed := matches(`sekali: problem: (.*)`, status.wants(exit).errText)
	shown := matches(`data-problem="\w+">(?:<a [^>]*>)?([^<]*)`, page)
	if !slices.EqualFunc(printed, wanted, begins) || !slices.EqualFunc(shown, wanted, begins) {
		t.Errorf("want %q\nstatus: %q\nconsole: %q", wanted, printed, shown)
	}

	found := matches(`data-headline>([^<]*)`, page)
	if green := strings.Contains(page, "headline good"); green != strings.HasSuffix(headline, "ealthy") ||
		headline != "" && !slices.Equal(found, []string{headline}) {
		t.Errorf("the headline is %q, green: %t; want %q", found, green, headline)
	}

	metrics := scrape(t, get)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.names, v.wanted, v.metrics = append(v.names, t.Name()), append(v.wanted, printed), append(v.metrics, metrics)
}

// scrape returns metrics that have a reading. On a busy machine, the first reading outlasts its scrape.
func scrape(t *testing.T, get func(path string) string) (metrics string) {
	t.Helper()
	testkit.Until(t, "a scrape that the reading does not outlast", func() bool {
		metrics = get("/metrics")
		return !strings.Contains(metrics, "the health of the system")
	})

	return metrics
}

// checkAlerts wants one alert of the right kind for each problem, and no other.
func (v *views) checkAlerts(t *testing.T) {
	t.Helper()
	for i, firing := range alerts.Firing(t, v.metrics...) {
		rest := slices.Clone(v.wanted[i])
		for _, alert := range firing {
			words, known := wordsOfKinds[problem.Kind(alert.Labels["kind"])]
			if at := slices.IndexFunc(rest, regexp.MustCompile(words).MatchString); known && at >= 0 {
				rest = slices.Delete(rest, at, at+1)
			} else {
				t.Errorf("%s: the alert %v has no problem among %q", v.names[i], alert, v.wanted[i])
			}
		}
		if len(rest) > 0 {
			t.Errorf("%s: no alert fires for %q", v.names[i], rest)
		}
	}
}

// pages starts the console, and returns a function that gets its pages.
func (c caller) pages() (get func(path string) string) {
	v, link := c.console()
	v.open(strings.TrimPrefix(link, v.base))

	return func(path string) string { return html.UnescapeString(v.sees(path[1:], http.StatusOK)) }
}
