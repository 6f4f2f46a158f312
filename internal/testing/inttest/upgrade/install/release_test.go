//go:build long

package install

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// release is a tagged copy of the checkout.
//
// The build cache identifies a dependency by its folder, so a private module cache would compile all of them again.
// The copy uses the shared one, under a random owner in place of sekali-mq. Even a killed test then leaves nothing
// that the go command could take for the real release.
type release struct {
	owner    string // "github.com/<random>/"
	host     string // the folder that holds the repository
	modCache string
}

func newRelease(t *testing.T) *release {
	t.Helper()

	r := &release{
		owner:    "github.com/sekali-test-" + strings.ToLower(rand.Text()) + "/",
		host:     t.TempDir(),
		modCache: run(t, checkout, "go", "env", "GOMODCACHE"),
	}
	t.Cleanup(func() { r.evict(t) })

	t.Setenv("GOWORK", "off")
	for _, module := range append([]string{"."}, plugins...) {
		run(t, filepath.Join(checkout, module), "go", "mod", "download")
	}

	repository := filepath.Join(r.host, "sekali")
	files := run(t, checkout, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	for name := range strings.SplitSeq(strings.TrimSuffix(files, "\x00"), "\x00") {
		if _, err := os.Stat(filepath.Join(checkout, name)); !errors.Is(err, fs.ErrNotExist) {
			r.write(t, filepath.Join(repository, name), read(t, checkout, name))
		}
	}

	// From here on, git and the go command read only local files.
	config := filepath.Join(r.host, "gitconfig")
	r.write(t, config, "[user]\nname = Test\nemail = test@example.com\n"+
		`[url "file://`+r.host+`/"]`+"\ninsteadOf = https://"+r.owner+"\n")
	t.Setenv("GIT_CONFIG_GLOBAL", config)
	t.Setenv("GIT_ALLOW_PROTOCOL", "file")
	t.Setenv("GOPROXY", "file://"+r.downloads())
	t.Setenv("GOPRIVATE", "")
	t.Setenv("GONOSUMDB", "*")

	run(t, repository, "git", "init")
	run(t, repository, "git", "add", "--force", ".")
	run(t, repository, "git", "commit", "-m", "Release")
	run(t, repository, "git", "tag", version)
	for _, plugin := range plugins {
		run(t, repository, "git", "tag", plugin+"/"+version)
	}

	return r
}

func (r *release) downloads() string { return filepath.Join(r.modCache, "cache", "download") }

// write creates a file whose import paths name this release.
func (r *release) write(t *testing.T, name, text string) {
	t.Helper()

	testkit.Must(t, os.MkdirAll(filepath.Dir(name), 0o700))
	testkit.Must(t, os.WriteFile(name, []byte(strings.ReplaceAll(text, owner, r.owner)), 0o600))
}

// useGit makes the go command clone the repository.
func (r *release) useGit(t *testing.T) {
	t.Helper()

	t.Setenv("GONOPROXY", r.owner)
}

// useZips serves the modules as a module proxy does: as the zips that the go command makes of the tags.
func (r *release) useZips(t *testing.T) {
	t.Helper()

	proxy := t.TempDir()
	r.useGit(t)
	run(t, proxy, "go", "mod", "download", r.owner+"sekali@"+version)
	for _, plugin := range plugins {
		run(t, proxy, "go", "mod", "download", r.query(plugin))
	}
	testkit.Must(t, os.CopyFS(filepath.Join(proxy, r.owner), os.DirFS(filepath.Join(r.downloads(), r.owner))))
	r.evict(t)

	t.Setenv("GONOPROXY", "")
	t.Setenv("GOPROXY", "file://"+proxy+",file://"+r.downloads())
}

// evict removes this release from the module cache: its sources, its zips and its clone.
func (r *release) evict(t *testing.T) {
	t.Helper()

	paths := []string{filepath.Join(r.modCache, r.owner), filepath.Join(r.downloads(), r.owner)}
	infos, err := filepath.Glob(filepath.Join(r.modCache, "cache", "vcs", "*.info"))
	testkit.Must(t, err)
	for _, info := range infos {
		if clone := strings.TrimSuffix(info, ".info"); strings.Contains(read(t, info), r.owner) {
			paths = append(paths, info, clone, clone+".lock")
		}
	}

	for _, path := range paths {
		if _, err := os.Stat(path); err == nil {
			run(t, r.modCache, "chmod", "-R", "u+w", path)
			testkit.Must(t, os.RemoveAll(path))
		}
	}
}

func (r *release) query(pkg string) string { return r.owner + "sekali/" + pkg + "@" + version }

// install runs go install, and returns the program.
func (r *release) install(t *testing.T, pkg string) string {
	t.Helper()

	dir := t.TempDir()
	t.Setenv("GOBIN", dir)
	run(t, dir, "go", "install", r.query(pkg))

	return filepath.Join(dir, filepath.Base(pkg))
}

// build compiles a program in a new module that asks for one package of the release.
func (r *release) build(t *testing.T, pkg, source string) string {
	t.Helper()

	dir := t.TempDir()
	r.write(t, filepath.Join(dir, "main.go"), source)
	run(t, dir, "go", "mod", "init", "example.com/service")
	run(t, dir, "go", "get", r.query(pkg))
	run(t, dir, "go", "build", "-mod=mod", "-o", "service")

	return filepath.Join(dir, "service")
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()

	var stderr strings.Builder
	command := exec.Command(program, args...)
	command.Dir, command.Stderr = dir, &stderr

	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", command, err, out, &stderr)
	}

	return strings.TrimSpace(string(out))
}
