package truth

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The names of figures are the console's.
const (
	backlog   = "Backlog"
	delay     = "Delay" // in seconds
	retrying  = "Retrying"
	dead      = "Dead letters"
	instances = "Instances"
	processed = "Processed" // per minute, as are the next two
	duplicate = "Duplicate"
	failed    = "Failed"
	unsent    = "Unsent"
)

// figure is a number that an observer shows.
type figure struct {
	value   float64
	atLeast bool
}

// figures lacks those that are shown as unknown, or are not shown.
type figures map[string]figure

// view is what an observer tells, in terms that all observers share.
type view struct {
	raw string

	headline string // empty in JSON and metrics
	green    bool   // the headline's colour, the exit status 0, or sekali_healthy
	problems []string
	rows     map[string]*row // by queue
	totals   figures
}

type row struct {
	figures figures
	state   string // empty in metrics
	green   bool   // only a console has colours
}

// row adds the row if it is new.
func (v *view) row(label string) *row {
	name, _, _ := strings.Cut(path.Base(label), " ") // the virtual host may precede it, and the broker may follow
	if v.rows[name] == nil {
		v.rows[name] = &row{figures: figures{}}
	}

	return v.rows[name]
}

func newView(raw string) *view { return &view{raw: raw, rows: map[string]*row{}, totals: figures{}} }

type medium string

const (
	statusText  medium = "status"
	statusJSON  medium = "status --json"
	consolePage medium = "console"
	metricsPage medium = "metrics"
)

// access is how an observer reaches the system.
type access string

const (
	withURL    access = "with the broker's URL"
	withoutURL access = "without the broker's URL"
	inService  access = "in the service"
)

type observer struct {
	medium medium
	access access
	look   func() *view
}

// observers starts the CLI's consoles. They run until the test ends.
func (s *system) observers() []observer {
	var all []observer
	for _, a := range []access{withURL, withoutURL} {
		all = append(all,
			observer{statusText, a, func() *view { return s.readStatus(a) }},
			observer{statusJSON, a, func() *view { return s.readStatusJSON(a) }})
	}

	mounted := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.mounted.Load().ServeHTTP(w, r) }))
	s.t.Cleanup(mounted.Close)
	pages := map[access]func(page string) string{
		withURL:    s.startConsole(withURL),
		withoutURL: s.startConsole(withoutURL),
		inService:  func(page string) string { return s.get(mounted.Client(), mounted.URL+"/"+page) },
	}
	for a, get := range pages {
		all = append(all,
			observer{consolePage, a, func() *view { return s.readConsole(get("")) }},
			observer{metricsPage, a, func() *view { return s.readMetrics(get("metrics")) }})
	}

	return all
}

func (s *system) command(a access, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), s.cli, args...)
	cmd.Dir = filepath.Dir(s.cli) // it has no file with settings
	cmd.Env = []string{"SEKALI_WHO=ada", "SEKALI_INBOX_SHOP=" + s.through(s.ofTools.database, s.database)}
	if a == withURL {
		cmd.Env = append(cmd.Env, "SEKALI_BROKER_URL="+s.through(s.ofTools.broker, s.broker))
	}

	return cmd
}

// run returns the standard output of the CLI, and a view with its exit status and problems.
func (s *system) run(a access, args ...string) (string, *view) {
	var stdout, stderr strings.Builder
	cmd := s.command(a, args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		s.t.Error(err)
	}

	v := newView(stdout.String() + stderr.String())
	v.green = cmd.ProcessState.Success()
	for line := range strings.Lines(stderr.String()) {
		if !strings.HasPrefix(line, "sekali: waiting up to") && strings.HasPrefix(line, "sekali: ") {
			v.problems = append(v.problems, line)
		}
	}

	return stdout.String(), v
}

// report fails the test without ending the goroutine, because observers look side by side.
func (s *system) report(err error) {
	if err != nil {
		s.t.Error(err)
	}
}

// set reads a figure such as "1,200", "37+", "37 or more" or "4m". It fails the test on a text that it does not know.
func (s *system) set(into figures, name, text string) {
	text = strings.TrimSpace(text)
	if text == "?" || text == "n/a" || text == "unknown" {
		return
	}

	number := strings.TrimSuffix(strings.TrimSuffix(text, "+"), " or more")
	value, err := strconv.ParseFloat(strings.ReplaceAll(number, ",", ""), 64)
	if name == delay {
		var d time.Duration
		d, err = time.ParseDuration(number)
		value = d.Seconds()
	}
	s.report(err)

	into[name] = figure{value, number != text}
}

var (
	statusRow      = regexp.MustCompile(`(?m)^ *(\S*truth_\w+)(?: \(\w+\))?  +(\S+)((?: +\S+){6}) *$`)
	statusService  = regexp.MustCompile(`(?m)^Service shop.*?, (\d+) instance`)
	statusOutbox   = regexp.MustCompile(`(?m)^Outbox.*?: (\d+) messages? to be sent`)
	statusHeadline = regexp.MustCompile(`(?m)^Status: (.*)`)
)

func (s *system) readStatus(a access) *view {
	out, v := s.run(a, "status")
	for _, m := range statusRow.FindAllStringSubmatch(out, -1) {
		r := v.row(m[1])
		r.state = m[2]
		cells := strings.Fields(m[3])
		for i, name := range []string{backlog, retrying, dead, processed, duplicate, failed} {
			s.set(r.figures, name, cells[i])
		}
	}
	if m := statusService.FindStringSubmatch(out); m != nil {
		s.set(v.totals, instances, m[1])
	}
	if m := statusOutbox.FindStringSubmatch(out); m != nil {
		s.set(v.totals, unsent, m[1])
	}
	if m := statusHeadline.FindStringSubmatch(out); m != nil {
		v.headline = m[1]
	}

	return v
}

// statusObject has the fields of a queue and of an outbox.
type statusObject struct {
	Consumer  string   `json:"consumer"`
	State     string   `json:"state"`
	Processes float64  `json:"processes"`
	Backlog   *float64 `json:"backlog"`
	Partial   bool     `json:"backlog_partial"`
	Delay     *float64 `json:"delay_seconds"`
	Letters   float64  `json:"letters"`
	Retries   struct {
		Known bool    `json:"known"`
		Count float64 `json:"count"`
	} `json:"retries"`
	Rates map[string]float64 `json:"per_minute"`

	Outbox  string  `json:"outbox"`
	Waiting float64 `json:"waiting"`
}

func (s *system) readStatusJSON(a access) *view {
	out, v := s.run(a, "status", "--json")
	for line := range strings.Lines(out) {
		var o statusObject
		s.report(json.Unmarshal([]byte(line), &o))
		if o.Outbox != "" {
			v.totals[unsent] = figure{value: o.Waiting}
		}
		if o.State == "" {
			continue
		}

		f := v.row(o.Consumer).figures
		f[instances] = figure{value: o.Processes}
		f[dead] = figure{value: o.Letters}
		f[retrying] = figure{o.Retries.Count, !o.Retries.Known}
		if o.Backlog != nil {
			f[backlog] = figure{*o.Backlog, o.Partial}
		}
		if o.Delay != nil {
			f[delay] = figure{*o.Delay, o.Partial}
		}
		for outcome, rate := range o.Rates {
			f[outcomes[outcome]] = figure{value: rate}
		}
	}

	return v
}

var outcomes = map[string]string{"processed": processed, "duplicate": duplicate, "failed": failed}

// startConsole runs "sekali console", logs in, and returns a function that loads a page.
func (s *system) startConsole(a access) func(page string) string {
	p := process.Start(s.t, s.command(a, "console"))
	link := strings.TrimSpace(strings.TrimPrefix(p.Out.Line(s.t, "Open http", "\n"), "Open "))
	base, _, _ := strings.Cut(link, "?")

	jar, err := cookiejar.New(nil)
	testkit.Must(s.t, err)
	client := &http.Client{Jar: jar}
	s.get(client, link)

	return func(page string) string { return s.get(client, base+page) }
}

// get returns a page, or else the error, which no truth matches.
func (s *system) get(client *http.Client, address string) string {
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, address, nil)
	if err != nil {
		return err.Error()
	}
	response, err := client.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	s.report(err)

	return string(body)
}

var (
	pageHeadline = regexp.MustCompile(`<h1 class="headline (\w+)">.*<span data-headline>(.*?)</span>`)
	pageProblem  = regexp.MustCompile(`(?s)<li data-problem=.*?</li>`)
	pageTile     = regexp.MustCompile(`<dt>(?:Longest )?([\w ]+)(?:/min)?</dt><dd>(.*?)</dd>`)
	pageRow      = regexp.MustCompile(`(?s)<tr data-key="(\S*truth_\w+).*?</tr>`)
	pageBadge    = regexp.MustCompile(`<span class="state ([\w-]*)">(.*?)</span>`)
	pageCell     = regexp.MustCompile(`<td data-label="([\w ]+)">(.*?)</td>`)
	tag          = regexp.MustCompile(`<[^>]*>`)
)

func textOf(markup string) string { return html.UnescapeString(tag.ReplaceAllString(markup, "")) }

func (s *system) readConsole(page string) *view {
	v := newView(strings.Join(strings.Fields(textOf(strings.ReplaceAll(page, "<", " <"))), " "))
	if m := pageHeadline.FindStringSubmatch(page); m != nil {
		v.green = m[1] == "good"
		v.headline = textOf(m[2])
	}
	for _, item := range pageProblem.FindAllString(page, -1) {
		v.problems = append(v.problems, textOf(item))
	}
	for _, m := range pageTile.FindAllStringSubmatch(page, -1) {
		s.set(v.totals, strings.Replace(m[1], "delay", delay, 1), textOf(m[2]))
	}
	for _, m := range pageRow.FindAllStringSubmatch(page, -1) {
		r := v.row(m[1])
		if badge := pageBadge.FindStringSubmatch(m[0]); badge != nil {
			r.green = badge[1] == "good"
			r.state = badge[2]
		}
		for _, cell := range pageCell.FindAllStringSubmatch(m[0], -1) {
			s.set(r.figures, cell[1], textOf(cell[2]))
		}
	}

	return v
}

var (
	series      = regexp.MustCompile(`(?m)^sekali_(\w+)\{(.*)\} (\S+)$`)
	seriesLabel = regexp.MustCompile(`(\w+)="(.*?)"`)

	queueGauges = map[string]string{
		"queue_waiting": backlog, "queue_delay_seconds": delay, "queue_retrying": retrying, "queue_instances": instances,
	}
	totalGauges = map[string]string{"service_instances": instances, "system_outbox_waiting": unsent}
)

func (s *system) readMetrics(page string) *view {
	v := newView(strings.Join(series.FindAllString(page, -1), "\n"))
	for _, m := range series.FindAllStringSubmatch(page, -1) {
		name := m[1]
		labels := make(map[string]string)
		for _, label := range seriesLabel.FindAllStringSubmatch(m[2], -1) {
			labels[label[1]] = label[2]
		}
		value, err := strconv.ParseFloat(m[3], 64)
		s.report(err)

		switch {
		case name == "healthy":
			v.green = value == 1
		case name == "problems":
			v.problems = append(v.problems, strings.Join([]string{labels["queue"], labels["part"], labels["kind"]}, " "))
		case name == "queue_dead_letters": // one series for the collected letters, and one for the others
			f := v.row(labels["queue"]).figures
			f[dead] = figure{value: f[dead].value + value}
		case name == "queue_messages_per_second":
			v.row(labels["queue"]).figures[outcomes[labels["outcome"]]] = figure{value: 60 * value}
		case queueGauges[name] != "":
			v.row(labels["queue"]).figures[queueGauges[name]] = figure{value: value}
		case totalGauges[name] != "":
			v.totals[totalGauges[name]] = figure{value: value}
		}
	}

	return v
}
