package producers

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// long also runs the programs whose clients take long to install.
var long bool

const lamp = `{"item":"lamp"}`

// Each complete program in examples/producers runs unchanged.
func TestExamplePrograms(t *testing.T) {
	testkit.FullOnly(t)
	node := client{
		check: "command -v node npm", packages: "nodejs npm", downloads: "packages from npm", long: true,
		prepare: "cp $TESTDATA/package*.json . && npm ci --no-audit --no-fund", run: "node producer.mjs", file: "producer.mjs",
	}
	java := client{
		check: "command -v javac && ls $JARS/amqp-client.jar", packages: "default-jdk-headless librabbitmq-client-java", long: true,
		prepare: "javac -cp $JARS/amqp-client.jar Producer.java", run: "java -cp .:$JARS/amqp-client.jar:$JARS/slf4j-api.jar:$JARS/slf4j-nop.jar Producer", file: "Producer.java",
	}
	for _, p := range []struct {
		example, key, body string
		client             client
	}{
		{"producer.py", "order-1", lamp, client{
			check: "/usr/bin/python3 -c 'import pika'", packages: "python3-pika", run: "/usr/bin/python3 producer.py", file: "producer.py",
		}},
		{"producer.mjs", "order-1", lamp, node},
		{"Producer.java", "order-1", lamp, java},
		{"cloudevent.mjs", "/shop|order-1", "", node},
	} {
		t.Run(p.example, func(t *testing.T) {
			if p.client.long && !long {
				t.Skip("runs with the build tag long")
			}
			program, err := os.ReadFile("../../../../../examples/producers/" + p.example)
			if err != nil {
				t.Fatal(err)
			}
			w := newWorld(t, testkit.NewVirtualHost(t))
			send := p.client.install(w, string(program))
			w.twice(p.key, p.body, send)
		})
	}
}

// client runs programs of one language. The commands are for a shell in the folder of the program.
type client struct {
	check     string // fails if packages are missing
	packages  string // of Debian
	prepare   string
	downloads string // what prepare downloads
	run       string
	file      string // name of the program
	long      bool   // takes long to install
}

// install returns a func that runs the program.
func (c client) install(w *world, program string) func() {
	w.Helper()
	if c.downloads != "" {
		testkit.SkipUnlessInstalling(w, c.downloads)
	}
	here, err := os.Getwd()
	w.must(err)
	folder := w.TempDir()
	w.must(os.WriteFile(filepath.Join(folder, c.file), []byte(program), 0o600))
	shell := func(command string) error {
		ctx, cancel := context.WithTimeout(w.Context(), 10*patience)
		defer cancel()
		cmd := exec.CommandContext(ctx, "sh", "-ec", command)
		cmd.Dir = folder
		cmd.Env = append(os.Environ(), "RABBITMQ_URL="+w.broker, "TESTDATA="+filepath.Join(here, "testdata"), "JARS=/usr/share/java")
		out, err := cmd.CombinedOutput()
		if err != nil {
			w.Logf("%s: %v\n%s", command, err, out)
		}
		return err
	}
	if shell(c.check) != nil {
		testkit.Install(w, strings.Fields(c.packages)...)
	}
	if c.prepare != "" {
		w.must(shell(c.prepare))
	}
	return func() {
		w.Helper()
		w.must(shell(c.run))
	}
}
