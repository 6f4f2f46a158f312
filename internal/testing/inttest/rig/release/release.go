// Package release builds one program against a released Sekali or against the checkout, so that a test can run both
// side by side. The cache of "go test" does not see the sources of such a program: use -count=1.
package release

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Version is the full hash of a commit, or Checkout. Git cannot fetch an abbreviated hash.
type Version string

const (
	// Previous is the last release, and the only one from which a rolling deploy is supported. It wrote storage format 9.
	Previous Version = "44de440ef9de2dfb2b97e540526787638f2f0d1c"
	// Checkout is the working tree, with its uncommitted changes.
	Checkout Version = "checkout"
)

// Short returns the name by which the docs know a release.
func (v Version) Short() string { return string(v[:8]) }

const module = "github.com/sekali-mq/sekali"

// Build compiles the main package in the folder program against v, and returns the path of the executable. As a
// user's program, it is a module of its own: it can import the public packages of v, and the dependencies of v.
func Build(t testing.TB, v Version, program string) string {
	t.Helper()

	executable, err := build(t.Context(), v, program, t.TempDir())
	if err != nil {
		t.Fatalf("build %s against %s: %v", program, v, err)
	}
	return executable
}

// CLI compiles the command sekali of v, and returns the path of the executable.
func CLI(t testing.TB, v Version) string {
	t.Helper()

	executable := filepath.Join(t.TempDir(), "sekali")
	if err := BuildCLI(t.Context(), v, executable); err != nil {
		t.Fatalf("build the CLI of %s: %v", v, err)
	}

	return executable
}

// BuildCLI is CLI for an executable that several tests share.
func BuildCLI(ctx context.Context, v Version, executable string) error {
	tree, err := source(ctx, v)
	if err != nil {
		return err
	}

	_, err = run(ctx, tree, "go", "build", "-buildvcs=false", "-o", executable, "./cmd/sekali")
	return err
}

func build(ctx context.Context, v Version, program, dir string) (string, error) {
	tree, err := source(ctx, v)
	if err != nil {
		return "", err
	}

	if err := os.CopyFS(dir, os.DirFS(program)); err != nil {
		return "", err
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(tree, name))
		if err != nil {
			return "", err
		}
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return "", err
		}
	}

	_, err = run(ctx, dir, "go", "mod", "edit", "-module=program", "-require="+module+"@v0.0.0", "-replace="+module+"="+tree)
	if err != nil {
		return "", err
	}

	executable := filepath.Join(dir, "program")
	_, err = run(ctx, dir, "go", "build", "-buildvcs=false", "-o", executable)
	return executable, err
}

// source returns the folder with the files of v. It is the same for each run, because Go's build cache goes by path.
func source(ctx context.Context, v Version) (string, error) {
	top, err := run(ctx, ".", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return "", fmt.Errorf("run this test in a git clone: %w", err)
	}
	repository := strings.TrimSpace(string(top))
	if v == Checkout {
		return repository, nil
	}

	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	tree := filepath.Join(cache, "sekali", "releases", string(v))
	if exists(tree) {
		return tree, nil
	}
	return tree, export(ctx, repository, v, tree)
}

// export writes the files of v to the new folder tree, atomically.
func export(ctx context.Context, repository string, v Version, tree string) error {
	if _, err := run(ctx, repository, "git", "cat-file", "-e", string(v)); err != nil {
		if _, err := run(ctx, repository, "git", "fetch", "--no-tags", "origin", string(v)); err != nil {
			return fmt.Errorf(`this clone lacks the release; run "git fetch REMOTE %s" with a remote that has it: %w`, v, err)
		}
	}

	archive, err := run(ctx, repository, "git", "archive", "--format=zip", "-0", string(v))
	if err != nil {
		return err
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return err
	}

	partial := tree + "." + rand.Text()
	defer os.RemoveAll(partial)
	if err := os.CopyFS(partial, files); err != nil {
		return err
	}
	if err := os.Rename(partial, tree); err != nil && !exists(tree) { // another test can be first
		return err
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func run(ctx context.Context, dir, name string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	// A workspace would put the checkout in the place of the release.
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "GIT_TERMINAL_PROMPT=0")

	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	return out, nil
}
