//go:build long

package shop

import (
	"encoding/json"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const fewOrders, fewKills = 200, 4

func TestTheShopRunsUnchangedOnActiveMQ(t *testing.T) {
	server := testkit.Start(t, "activemq") // the shop's queues have fixed names
	storm(t, compile(t, nil), "BROKER_URL="+server.URL(), fewOrders, fewKills)
}

func TestTheShopChangesItsBrokerInFiveLines(t *testing.T) {
	for recipe, start := range map[string]func(t *testing.T) (address string){
		"postgres": func(t *testing.T) string { return testkit.NewPostgresDatabase(t) },
		"nats": func(t *testing.T) string {
			server, err := servers.StartNATS(t.TempDir())
			testkit.Must(t, err)
			t.Cleanup(server.Stop)
			return server.Address()
		},
		"kafka": func(t *testing.T) string {
			server, err := servers.StartKafka()
			testkit.Must(t, err)
			t.Cleanup(server.Stop)
			return server.Address()
		},
	} {
		t.Run(recipe, func(t *testing.T) {
			testkit.Postgres(t)
			text, err := os.ReadFile(filepath.Join(folder, "main.go"))
			testkit.Must(t, err)
			before, after := string(text), change(recipe).Replace(string(text))

			added, removed := linesOnlyIn(after, before), linesOnlyIn(before, after)
			if len(added) == 0 || len(added) > 5 || len(removed) > len(added) {
				t.Fatalf("the change adds %q, and removes %q", added, removed)
			}
			if formatted, err := format.Source([]byte(after)); string(formatted) != after {
				t.Fatalf("the change is not as gofmt writes it: %v\n%s", err, after)
			}
			t.Logf("%d lines:\n%s", len(added), strings.Join(added, ""))

			storm(t, compileWithMain(t, after), "BROKER_URL="+start(t), fewOrders, fewKills)
		})
	}
}

// change moves the shop's main.go to a recipe of examples/brokers.
func change(recipe string) *strings.Replacer {
	const module = "\t\"github.com/sekali-mq/sekali/"
	const arguments = ", otelservice.Instrument(env.telemetry, config()))\n"

	return strings.NewReplacer(
		module+"middleware/", module+"examples/brokers/"+recipe+"\"\n"+module+"middleware/",

		"\tapp, err := service.Open(ctx, env.db, broker"+arguments+
			"\tif err != nil {\n",
		"\ton, brokerErr := "+recipe+".Open(broker, config().Name)\n"+
			"\tapp, err := service.OpenOn(ctx, env.db, on"+arguments+
			"\tif err := cmp.Or(brokerErr, err); err != nil {\n",

		"\tdefer app.Close()\n", "\tdefer on.Close()\n\tdefer app.Close()\n",
	)
}

// linesOnlyIn returns the lines that a has more often than b.
func linesOnlyIn(a, b string) []string {
	lines := slices.Collect(strings.Lines(a))
	for line := range strings.Lines(b) {
		if i := slices.Index(lines, line); i >= 0 {
			lines = slices.Delete(lines, i, i+1)
		}
	}

	return lines
}

// compileWithMain compiles the shop with another main.go. A workspace stands in for "go get" of the recipe's clients.
func compileWithMain(t *testing.T, text string) string {
	root, err := filepath.Abs("../../../../..")
	testkit.Must(t, err)
	dir := t.TempDir()
	main, overlay := filepath.Join(dir, "main.go"), filepath.Join(dir, "overlay.json")

	files, err := json.Marshal(map[string]any{"Replace": map[string]string{root + "/examples/shop/main.go": main}})
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(overlay, files, 0o600))
	testkit.Must(t, os.WriteFile(main, []byte(text), 0o600))

	env := []string{"GOWORK=" + filepath.Join(dir, "go.work")}
	work := exec.Command("go", "work", "init",
		root, root+"/middleware/sekaliotel", root+"/examples/shop", root+"/examples/brokers")
	work.Env = append(os.Environ(), env...)
	if out, err := work.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	return compile(t, env, "-overlay", overlay)
}
