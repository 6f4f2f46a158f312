package contract

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const module = "github.com/sekali-mq/sekali"

var against = flag.String("against", "", "build the service and the CLI against the Sekali in this absolute `folder`")

// builds has the folders of the programs that all tests share. The quick tests build none.
var builds sync.Map

func removeBuilds() {
	for folder := range builds.Range {
		os.RemoveAll(folder.(string))
	}
}

var (
	cliPath = builtOnce("sekali", func(output string) error {
		return runGo("build", "-C", cmp.Or(*against, "../../../.."), "-ldflags=-s -w", "-o", output, "./cmd/sekali")
	})
	otherProgramPath = builtOnce("program", func(output string) error {
		return compile(output, "test", "-c", "-vet=off", "-tags=against")
	})
)

// programPath returns the binary that the instances run.
func programPath(t *testing.T) string {
	if *against != "" {
		return otherProgramPath(t)
	}

	self, err := os.Executable()
	testkit.Must(t, err)

	return self
}

// builtOnce compiles a program when the first test asks for its path.
func builtOnce(name string, buildAt func(output string) error) func(*testing.T) string {
	build := sync.OnceValues(func() (string, error) {
		folder, err := os.MkdirTemp("", "sekali-contract-")
		if err != nil {
			return "", err
		}
		builds.Store(folder, nil)

		output := filepath.Join(folder, name)
		return output, buildAt(output)
	})

	return func(t *testing.T) string {
		output, err := build()
		testkit.Must(t, err)
		return output
	}
}

// compile runs "go build" or "go test" against the Sekali under test.
func compile(output, verb string, args ...string) error {
	command := []string{verb, "-buildvcs=false", "-ldflags=-s -w", "-o", output}
	if *against != "" {
		for _, extension := range []string{".mod", ".sum"} {
			content, err := os.ReadFile("../go" + extension)
			if err != nil {
				return err
			}
			if err := os.WriteFile(output+extension, content, 0o600); err != nil {
				return err
			}
		}
		if err := runGo("mod", "edit", "-replace="+module+"="+*against, output+".mod"); err != nil {
			return err
		}
		command = append(command, "-mod=mod", "-modfile="+output+".mod")
	}

	return runGo(append(command, args...)...)
}

func runGo(args ...string) error {
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), "GOWORK=off") // a workspace ignores the replacement
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}

	return nil
}
