package process

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Role names a service that the test binary runs in place of its tests, so that nothing must be compiled. The
// settings S travel as JSON.
type Role[S any] string

func (r Role[S]) variable() string { return "SEKALI_TEST_ROLE_" + string(r) }

// Command returns the command that runs the test binary in this role. Pass it to Start.
func (r Role[S]) Command(t testing.TB, settings S) *exec.Cmd {
	t.Helper()
	text, err := json.Marshal(settings)
	testkit.Must(t, err)
	self, err := os.Executable()
	testkit.Must(t, err)

	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), r.variable()+"="+string(text))

	return cmd
}

// Serve belongs in TestMain. If this process was started in the role, Serve calls run and exits; otherwise it returns.
// SIGTERM ends the context of run. If the test dies, the process exits at once.
func (r Role[S]) Serve(run func(context.Context, S) error) {
	text := os.Getenv(r.variable())
	if text == "" {
		return
	}

	var settings S
	if err := json.Unmarshal([]byte(text), &settings); err != nil {
		log.Fatal(err)
	}
	go func() {
		io.Copy(io.Discard, os.Stdin)
		log.Fatal("the test has ended")
	}()

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := run(ctx, settings); err != nil {
		log.Fatal(err)
	}
	os.Exit(0)
}
