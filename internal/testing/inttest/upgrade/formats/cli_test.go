package formats

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

// cli is the path of the checkout's CLI. The first test that runs it builds it.
var (
	cli      = filepath.Join(os.TempDir(), "sekali-formats-"+strconv.Itoa(os.Getpid()))
	buildCLI = sync.OnceValue(func() error { return release.BuildCLI(context.Background(), release.Checkout, cli) })
)

func TestMain(m *testing.M) {
	defer os.Remove(cli)
	m.Run()
}

// command returns a command of the CLI, whose inbox "shop" is d.
func command(t *testing.T, d shop.Database, args ...string) *exec.Cmd {
	t.Helper()
	shop.Must(t, buildCLI())

	cmd := exec.CommandContext(t.Context(), cli, args...)
	cmd.Env = []string{"SEKALI_INBOX_SHOP=" + d.DSN, "SEKALI_WHO=ada"}
	return cmd
}

func mustRun(t *testing.T, d shop.Database, args ...string) {
	t.Helper()
	if out, err := command(t, d, args...).CombinedOutput(); err != nil {
		t.Fatalf("sekali %q: %v\n%s", args, err, out)
	}
}
