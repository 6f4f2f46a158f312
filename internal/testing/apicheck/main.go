// Command apicheck fails if the published modules break the Go API of a release. "make api" runs it.
//
//	apicheck check BASELINE_FOLDER MODULE_FOLDER...
//	apicheck record BASELINE_FILE MODULE_FOLDER...
//
// A baseline is the API of one release as Go declarations. Unlike the compiler's export data, every later Go version
// reads it, and it needs no git history. golang.org/x/exp/apidiff decides what is a break.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) < 3 || args[0] != "check" && args[0] != "record" {
		return errors.New("usage: apicheck (check BASELINE_FOLDER | record BASELINE_FILE) MODULE_FOLDER [MODULE_FOLDER]")
	}

	current, err := load(ctx, args[2:])
	if err != nil {
		return err
	}

	if args[0] == "record" {
		return record(args[1], current)
	}
	return check(args[1], current)
}

// record writes a new baseline. It never replaces one, because that would hide a break.
func record(name string, current *build) error {
	text, err := declarations(current)
	if err != nil {
		return err
	}

	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // the developer names it
	if err != nil {
		return fmt.Errorf("each release needs a new baseline file: %w", err)
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Close())
}

// check compares the build with every baseline in a folder.
func check(folder string, current *build) error {
	names, err := filepath.Glob(filepath.Join(folder, "*.txt"))
	if err != nil {
		return err
	}
	if len(names) == 0 {
		return fmt.Errorf("folder %q has no baseline: record one with make api-record", folder)
	}

	var errs []error
	for _, name := range names {
		found, err := breaks(name, current)
		if err != nil {
			errs = append(errs, fmt.Errorf("compare with %s: %w", name, err))
		}
		if len(found) > 0 {
			errs = append(errs, fmt.Errorf("incompatible with %s; keep the released API, and add a new name instead:\n\t%s",
				name, strings.Join(found, "\n\t")))
		}
	}
	return errors.Join(errs...)
}
