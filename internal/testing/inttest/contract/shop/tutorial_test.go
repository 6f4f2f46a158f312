//go:build unix

package shop

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	pageAddress = "127.0.0.1:8080"
	shopFolder  = "examples/shop"
	patience    = 5 * time.Minute // for a build without a cache
)

var (
	// step matches what the reader of the tutorial acts on.
	step = regexp.MustCompile("(?ms)^```(?P<language>\\w*)\n(?P<code>.*?)^```$" +
		"|`(?P<file>\\w+\\.(?:go|sql))`" + // the first one in the prose before a go or diff block is its file
		`|<(?P<open>http://[^>]+)>|\*\*(?P<control>[^*]+)\*\*|^> (?P<quote>[^\n]+)$`)

	banner    = regexp.MustCompile(`Web console: http://(\S+)/sekali/ \(user (\w+), password (\w+)\)`)
	timestamp = regexp.MustCompile(`(?m)^\d{4}/\d\d/\d\d \d\d:\d\d:\d\d `)
)

// The test does what the page says, in a copy of the shop:
//
//	sh block     runs each line; "go run" and "go test" first stop the shop with Ctrl-C
//	text block   waits for these lines in the terminals; … stands for any text
//	go block     creates a file
//	diff block   edits a file
//	<http://…>   opens a page of the web console
//	**bold**     follows a link, fills in a field or presses a button
//	> quote      waits for this text on that page
func TestTheTutorialWorksAsWritten(t *testing.T) {
	testkit.FullOnly(t)
	followTutorial(t)
}

func followTutorial(t *testing.T, env ...string) {
	testkit.Program(t, "curl")
	text, err := os.ReadFile("../../../../../docs/guides/tutorial.md")
	testkit.Must(t, err)
	r := newReader(t)
	r.env = append(r.env, env...)

	file := ""
	for _, found := range step.FindAllStringSubmatch(string(text), -1) {
		part := func(name string) string { return found[step.SubexpIndex(name)] }
		language, code := part("language"), part("code")

		switch {
		case part("file") != "":
			if file == "" {
				file = filepath.Join(r.dir, shopFolder, part("file"))
			}
			continue
		case part("open") != "":
			r.browser.open(strings.TrimPrefix(part("open"), "http://"+pageAddress))
		case part("control") != "":
			r.browser.use(part("control"))
		case part("quote") != "":
			r.browser.sees(part("quote"))
		case language == "sh":
			r.run(code)
		case language == "text":
			r.sees(code)
		case language == "go":
			testkit.Must(t, os.WriteFile(file, []byte(code), 0o600))
		case language == "diff":
			r.edit(file, code)
		default:
			t.Fatalf("the test does not know what to do with:\n%s", found[0])
		}
		file = ""
	}

	r.stop()
	for _, effect := range []string{"charge of ", "mail to "} {
		if n := r.screen.Count(effect); n != 1 {
			t.Errorf("the shop printed %q %d times, want once", effect, n)
		}
	}
	if r.crashes != 1 || r.browser.posts != 1 {
		t.Errorf("%d crashes and %d forms sent, want one of each: has the page lost a step?", r.crashes, r.browser.posts)
	}
}

// reader has the two terminals and the browser.
type reader struct {
	t       *testing.T
	dir     string
	env     []string
	browser *browser

	screen testkit.Log // of both terminals
	mark   int         // where the output of the last sh block begins
	query  string      // the last command, if it only reads

	shop    *process.Process
	crashes int
}

func newReader(t *testing.T) *reader {
	r := &reader{t: t, dir: t.TempDir(), browser: &browser{t: t}}
	flags := "GOFLAGS=" + os.Getenv("GOFLAGS") + " -vet=off" // other flags would compile Sekali once more
	r.env = append(os.Environ(), "GOWORK=off", flags, "LISTEN=127.0.0.1:0", "no_proxy=127.0.0.1")
	for unset := range strings.FieldsSeq(`DATABASE_URL BROKER_URL AMQP_URL PAYMENTS_URL SMTP_ADDRESS TRACE_FILE CONSOLE_PASSWORD
		PAY_WITHIN SEKALI_POSTGRES_URL`) {
		r.env = append(r.env, unset+"=")
	}

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the terminals:\n%s", &r.screen)
		}
	})

	return r
}

func (r *reader) command(line string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", "exec "+line)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = r.dir, r.env, &r.screen, &r.screen

	return cmd
}

func (r *reader) run(lines string) {
	r.mark = len(r.screen.String())

	for line := range strings.Lines(lines) {
		line, r.query = strings.TrimSpace(line), ""
		switch {
		case line == "git clone https://github.com/sekali-mq/sekali":
			r.copyShop()
		case line == "cd sekali":
		case strings.HasPrefix(line, "go run "):
			r.start(line)
		case strings.HasPrefix(line, "go test "):
			r.stop()
			r.command(line).Run() // the page says whether it passes
		case strings.HasPrefix(line, "curl ") && strings.Contains(line, " "+pageAddress+"/"):
			line = strings.Replace(line, pageAddress, r.browser.address, 1) + " --silent --show-error --max-time 60"
			if !strings.Contains(line, " -d ") {
				r.query = line
			}
			r.command(line).Run() // a crash can cost it the response
		default:
			r.t.Fatalf("the test does not know the command %q", line)
		}
	}
}

// copyShop stands in for the clone. The copy builds on the checkout itself, and so shares the build cache with other tests.
func (r *reader) copyShop() {
	testkit.Must(r.t, os.CopyFS(filepath.Join(r.dir, shopFolder), os.DirFS(folder)))
	testkit.Must(r.t, r.command("rm -f "+shopFolder+"/shop.db*").Run()) // of a developer who has run the shop in the checkout

	root, err := filepath.Abs("../../../../..")
	testkit.Must(r.t, err)
	testkit.Must(r.t, r.command(fmt.Sprintf("go -C %[4]s mod edit -replace '%[1]s=%[2]s' -replace '%[1]s/%[3]s=%[2]s/%[3]s'",
		"github.com/sekali-mq/sekali", root, "middleware/sekaliotel", shopFolder)).Run())
}

func (r *reader) start(line string) {
	r.stop()
	from := len(r.screen.String())

	cmd := r.command(line)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // as in a terminal, signals reach both go and the shop
	r.shop = process.Start(r.t, cmd)

	var login []string
	testkit.Poll(patience, func() bool {
		login = banner.FindStringSubmatch(r.screen.String()[from:])
		return login != nil || !r.running()
	})
	if login == nil {
		r.t.Fatal("the shop has not started")
	}
	r.browser.logIn(login[1], login[2], login[3])
}

func (r *reader) running() bool { return r.shop != nil && r.shop.Alive() }

func (r *reader) stop() {
	if r.running() {
		r.shop.Signal(syscall.SIGINT)
		testkit.Until(r.t, "the shop has ended", func() bool { return !r.running() })
	}
}

// sees waits for whole lines, in their order. It repeats a query, because the test types faster than a handler runs.
func (r *reader) sees(lines string) {
	pattern := "(?m)"
	for line := range strings.Lines(strings.ReplaceAll(lines, pageAddress, r.browser.address)) {
		pattern += `^\s*` + strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*") + `\r?$(?s:.*)`
	}
	want := regexp.MustCompile(pattern)

	testkit.Until(r.t, "the terminals show\n"+lines, func() bool {
		seen := want.MatchString(timestamp.ReplaceAllString(r.screen.String()[r.mark:], ""))
		if !seen && r.query != "" {
			r.command(r.query).Run()
		}
		return seen
	})

	if slices.Contains(strings.Split(lines, "\n"), "exit status 1") {
		testkit.Until(r.t, "the shop has died", func() bool { return !r.running() })
		r.crashes++
	}
}

// edit applies a diff, whose old lines must be in the file once.
func (r *reader) edit(file, diff string) {
	var before, after strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}

	text, err := os.ReadFile(file)
	testkit.Must(r.t, err)
	if n := strings.Count(string(text), before.String()); n != 1 {
		r.t.Fatalf("%s has these lines %d times:\n%s", file, n, &before)
	}
	testkit.Must(r.t, os.WriteFile(file, []byte(strings.Replace(string(text), before.String(), after.String(), 1)), 0o600))
}
