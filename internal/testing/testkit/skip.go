package testkit

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

var toldOfSkips sync.Once

// skipf skips a test that lacks a server or a program. Without -v, "go test ./..." hides all output of a package that
// passes, so the package's first reason also goes to the terminal, if there is one.
func skipf(t testing.TB, format string, args ...any) {
	t.Helper()
	if _, isTest := t.(*testing.T); isTest && !testing.Verbose() {
		toldOfSkips.Do(func() { tellTerminal(fmt.Sprintf(format, args...)) })
	}
	t.Skipf(format, args...)
}

func tellTerminal(reason string) {
	terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0)
	if err != nil {
		return
	}
	defer terminal.Close()

	fmt.Fprintf(terminal, "%s skips tests (-v lists them): %s\n", strings.TrimSuffix(filepath.Base(os.Args[0]), ".test"), reason)
}
