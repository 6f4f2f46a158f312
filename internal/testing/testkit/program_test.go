package testkit

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestAPlainRunSkipsInsteadOfInstalling(t *testing.T) {
	// The only programs fail, and so would any attempt to install.
	path := t.TempDir()
	for _, name := range []string{"apt-get", "bash", "sh"} {
		Must(t, os.WriteFile(filepath.Join(path, name), []byte("#!/bin/sh\nexit 1\n"), 0o700))
	}
	t.Setenv("PATH", path)
	t.Setenv("SEKALI_SERVICES", "")

	r := &skipRecorder{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		Program(r, "absent")
	}()
	<-done
	if !strings.Contains(r.reason, "needs absent") {
		t.Errorf("the reason for the skip is %q", r.reason)
	}
}

type skipRecorder struct {
	testing.TB
	reason string
}

func (r *skipRecorder) Skipf(format string, args ...any) {
	r.reason = fmt.Sprintf(format, args...)
	runtime.Goexit()
}
