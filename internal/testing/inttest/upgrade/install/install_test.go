//go:build long

package install

import (
	"context"
	"database/sql"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAReleaseInstallsAndRuns(t *testing.T) {
	r := newRelease(t)

	t.Run("git", func(t *testing.T) {
		r.useGit(t)
		installEverything(t, r)
	})
	t.Run("zips", func(t *testing.T) {
		r.useZips(t)
		installEverything(t, r)
	})
}

func installEverything(t *testing.T, r *release) {
	for _, plugin := range plugins {
		name := path.Base(plugin)
		t.Run(name, func(t *testing.T) {
			r.evict(t) // alone: the plug-in must fetch the main module itself

			program := r.build(t, plugin, read(t, "testdata", name, "main.go"))
			if out := run(t, t.TempDir(), program); !regexp.MustCompile(`sekali[_.]messages`).MatchString(out) {
				t.Errorf("the plug-in has no metric of messages:\n%s", out)
			}
		})
	}

	t.Run("every package", func(t *testing.T) {
		dir := t.TempDir()
		run(t, dir, "go", "mod", "init", "example.com/service")
		run(t, dir, "go", "get", r.owner+"sekali@"+version)
		for _, plugin := range plugins {
			run(t, dir, "go", "get", r.query(plugin))
		}
		run(t, dir, "go", "build", "-mod=mod", r.owner+"sekali/...")
	})

	t.Run("CLI", func(t *testing.T) {
		sekali, dir := r.install(t, "cmd/sekali"), t.TempDir()
		if out := run(t, dir, sekali, "--version"); out != "sekali version "+version {
			t.Errorf("--version prints %q", out)
		}

		run(t, dir, sekali, "migrate", "--apply", "--inbox", dir+"/shop.db")
		run(t, dir, sekali, "inbox", "stats", "--inbox", dir+"/shop.db")
	})

	t.Run("quickstart", func(t *testing.T) {
		run(t, t.TempDir(), r.install(t, "examples/quickstart"))
	})

	t.Run("README", func(t *testing.T) { runReadme(t, r, onRabbitMQ(t)) })
	t.Run("README on Artemis", func(t *testing.T) { runReadme(t, r, onArtemis(t)) })
	t.Run("README on Kafka", func(t *testing.T) { runReadme(t, r, onKafka(t)) })
	t.Run("README on Kafka with old records", func(t *testing.T) { askWhereToStart(t, r) })
}

// askWhereToStart expects the README's program to refuse a topic that has records, and to name the choices.
func askWhereToStart(t *testing.T, r *release) {
	broker := onKafka(t)
	broker.send(`{"id": "order-0", "item": "apple"}`)
	source, _ := readmeProgram(t, testkit.NewPostgresDatabase(t), broker)
	program := r.build(t, "router/service", source)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	service := exec.CommandContext(ctx, program)
	out, err := service.CombinedOutput()
	if service.ProcessState.ExitCode() != 1 {
		t.Errorf("the program ends with %v, want status 1", err)
	}
	t.Logf("%s", out)
	testkit.Says(t, string(out), readmeQueue, "start=oldest", "start=newest", "start=group:")
}

// readmeProgram returns the README's program for other servers, and the SQL for its table.
func readmeProgram(t *testing.T, database string, broker readmeBroker) (source, schema string) {
	find := func(text, pattern string) string {
		found := regexp.MustCompile(pattern).FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("nothing in the README matches %s", pattern)
		}

		return found[1]
	}

	readme := read(t, checkout, "README.md")
	source = find(readme, "(?s)```go\n(package main\n.*?)```")
	urls := strings.NewReplacer(
		find(source, `("postgres://.*?")`), strconv.Quote(database),
		find(source, `("amqp://.*?")`), strconv.Quote(broker.url),
	)
	if broker.transport != "" {
		source = strings.Replace(source, "import (", "import (\n_ "+strconv.Quote(owner+"sekali/"+broker.transport), 1)
	}

	return urls.Replace(source), find(readme, "`(CREATE TABLE stock .*?)`")
}

// runReadme sends two orders to the README's program, one of them twice.
func runReadme(t *testing.T, r *release, broker readmeBroker) {
	database := testkit.NewPostgresDatabase(t)
	source, schema := readmeProgram(t, database, broker)
	service := exec.CommandContext(t.Context(), r.build(t, "router/service", source))

	// Tidy also adds what the tests of the imported packages need. With -e, it skips what the module cache lacks.
	module := filepath.Dir(service.Path)
	run(t, module, "go", "mod", "tidy", "-e")
	for transport, client := range map[string]string{artemis: "go-amqp", kafka: "franz-go"} {
		if got, want := strings.Contains(read(t, module, "go.sum"), client), broker.transport == transport; got != want {
			t.Errorf("go.sum has %s: %t, want %t", client, got, want)
		}
	}

	db, err := sql.Open("postgres", database)
	testkit.Must(t, err)
	defer db.Close()
	_, err = db.Exec(schema)
	testkit.Must(t, err)
	stock := func() (n int) {
		testkit.Must(t, db.QueryRow("SELECT n FROM stock").Scan(&n))
		return n
	}
	want := stock() - 2

	service.Stderr = t.Output()
	testkit.Must(t, service.Start())
	t.Cleanup(func() { service.Wait() })

	testkit.Until(t, "the service consumes", broker.consumed)
	for _, event := range []string{"order-1", "order-1", "order-2"} {
		broker.send(`{"id": "` + event + `", "item": "apple"}`)
	}
	testkit.Until(t, "both orders are processed", func() bool { return stock() <= want })

	testkit.Must(t, service.Process.Signal(syscall.SIGTERM))
	testkit.Must(t, service.Wait())
	if got := stock(); got != want {
		t.Errorf("the stock is %d, want %d", got, want)
	}
}
