//go:build long

package drill

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// mostCommands are all that an operator may need in one run.
const mostCommands = 3

var (
	// cliFolder is empty until the CLI is built.
	cliFolder string
	cliMutex  sync.Mutex
)

func cli(t *testing.T) string {
	cliMutex.Lock()
	defer cliMutex.Unlock()

	if cliFolder == "" {
		testkit.Postgres(t)
		folder, err := os.MkdirTemp("", "sekali-drill-")
		testkit.Must(t, err)
		cliFolder = folder
		runProgram(t, nil, "go", "build", "-C", "../../../../..", "-o", folder, "./cmd/sekali")
	}

	return filepath.Join(cliFolder, "sekali")
}

// sekali starts the CLI with the databases of all services, and with the broker if it can connect to that.
func (s *shop) sekali(args ...string) *command {
	env := []string{"SEKALI_WHO=ada"}
	for name, n := range s.nodes {
		env = append(env, "SEKALI_INBOX_"+strings.ToUpper(name)+"="+n.Database.DSN)
	}
	if s.server.reachable {
		env = append(env, "SEKALI_BROKER_URL="+s.server.url)
	}

	cmd := exec.Command(cli(s.t), args...)
	cmd.Env = env
	p := &command{process.Start(s.t, cmd), s.t}
	s.t.Cleanup(func() {
		if !slices.Contains(args, "--json") {
			s.t.Logf("sekali %s\n%s", strings.Join(args, " "), p.both())
		}
	})

	return p
}

// operator is sekali for a command that must be on the page. The page calls a single restored service billing.
func (s *shop) operator(args ...string) *command {
	s.t.Helper()
	if s.commands++; s.commands > mostCommands {
		s.t.Fatalf("the operator needs more than %d commands", mostCommands)
	}

	line := "sekali"
	for _, arg := range args {
		if s.nodes[arg] != nil && s.nodes[args[2]] == nil {
			arg = "billing"
		}
		if strings.Contains(arg, " ") {
			arg = strconv.Quote(arg)
		}
		line += " " + arg
	}
	page, err := os.ReadFile("../../../../../docs/operations/recovery.md")
	testkit.Must(s.t, err)
	isCommand := func(text string) bool { return strings.TrimSpace(text) == line } // a numbered step indents its command
	if !slices.ContainsFunc(strings.Split(string(page), "\n"), isCommand) {
		s.t.Errorf("docs/operations/recovery.md lacks the line: %s", line)
	}

	return s.sekali(args...)
}

// missing returns the events that sekali reconcile lists, as "database order what".
func (s *shop) missing(args ...string) (all []string) {
	s.t.Helper()
	p := s.sekali(append([]string{"reconcile", "--json"}, args...)...)
	p.wait()

	bodies := map[string]string{}
	for _, n := range s.nodes {
		for _, row := range selectAll(s.t, n.db, "SELECT event_id, payload FROM sekali_sent") {
			bodies[row[0].String] = row[1].String
		}
	}

	for line := range strings.Lines(p.Out.String()) {
		var m struct {
			Database string `json:"database"`
			EventID  string `json:"event_id"`
		}
		testkit.Must(s.t, json.Unmarshal([]byte(line), &m))
		if m.EventID != "" {
			var e event
			testkit.Must(s.t, json.Unmarshal([]byte(bodies[m.EventID]), &e))
			all = append(all, e.at(m.Database))
		}
	}
	p.exits(map[bool]int{false: 0, true: 3}[len(all) > 0])
	slices.Sort(all)

	return all
}
