package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// machine has a copy of the scripts, and a PATH with nothing but the tools and mocks that a test names.
type machine struct {
	t    *testing.T
	root string // $HOME for the mocks
	env  []string
}

func newMachine(t *testing.T, tools string) *machine {
	t.Helper()
	m := &machine{t: t, root: t.TempDir()}
	m.env = []string{"PATH=" + m.path("bin"), "HOME=" + m.root, "SEKALI_SERVICES_DIR=" + m.path("state")}
	m.must(withoutForks(func() error { return os.CopyFS(m.path("scripts"), os.DirFS("../../../../../scripts")) }))

	m.must(os.Mkdir(m.path("bin"), 0o700))
	for tool := range strings.FieldsSeq(tools) {
		path, err := exec.LookPath(tool)
		if err != nil {
			t.Skipf("install %s", tool)
		}
		m.must(os.Symlink(path, m.path("bin/"+tool)))
	}
	return m
}

// withoutForks keeps the children of other tests from inheriting a program's open file: it could not run meanwhile.
func withoutForks(write func() error) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return write()
}

func (m *machine) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) path(name string) string { return filepath.Join(m.root, name) }

// script writes a shell script.
func (m *machine) script(name, text string) {
	m.t.Helper()
	m.must(withoutForks(func() error { return os.WriteFile(m.path(name), []byte("#!/bin/sh\n"+text+"\n"), 0o700) }))
}

// read returns the content of a file, or nothing if it is missing.
func (m *machine) read(name string) string {
	content, _ := os.ReadFile(m.path(name))
	return string(content)
}

// run runs one of the scripts, and checks its exit status and that its output has each wanted text.
func (m *machine) run(command string, status int, wanted ...string) {
	m.t.Helper()
	words := strings.Fields(command)
	cmd := exec.CommandContext(m.t.Context(), m.path("scripts/"+words[0]), words[1:]...)
	cmd.Env = m.env
	out, err := cmd.CombinedOutput()
	// Bash reports a missing tool or an unbound variable with its line, and often continues.
	if cmd.ProcessState.ExitCode() != status || strings.Contains(string(out), ": line ") {
		m.t.Errorf("%s: %v, want status %d and no error of bash:\n%s", command, err, status, out)
	}
	m.contains(string(out), wanted...)
}

func (m *machine) contains(text string, wanted ...string) {
	m.t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			m.t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func (m *machine) lacks(name string) {
	m.t.Helper()
	if _, err := os.Stat(m.path(name)); err == nil {
		m.t.Errorf("%s exists", name)
	}
}
