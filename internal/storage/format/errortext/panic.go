package errortext

// A dead letter has no room for a stack, but two nil pointers can only be told apart by where they were used. So the
// error of a panic ends with its place, such as "(in shop.reserve, stock.go:42)".

import (
	"fmt"
	"path"
	"regexp"
	"runtime/debug"
	"strings"
)

var (
	// frame matches a call in a stack. Its groups are the function, and the file with the line.
	frame = regexp.MustCompile(`(?m)^(\S+)\([^()\n]*\)\n\t(.+:\d+)(?: \+0x[0-9a-f]+)?$`)
	place = regexp.MustCompile(` \(in \S+, [^\s/]+:\d+\)`)
)

// Panic returns the error for a recovered value. Call it in the deferred function, where the stack has the panic's place.
func Panic(what string, value any) error {
	return fmt.Errorf("%s: %v%s", what, value, placeIn(string(debug.Stack())))
}

// CutPlace separates the place of a panic from the rest of the failure. It finds the place that Panic has added, or else
// reads it from a stack, as Watermill's Recoverer writes one. The rest has no stack.
func (f Failure) CutPlace() (rest, at string) {
	rest = f.WithoutStack()
	if at := place.FindString(rest); at != "" {
		return strings.Replace(rest, at, "", 1), at
	}

	return rest, placeIn(string(f[len(rest):]))
}

// placeIn returns the innermost call outside the standard library that has led to a panic, or "". Deferred functions may
// have panicked again, so the first panic is the last one in the stack.
func placeIn(stack string) string {
	first := strings.LastIndex(stack, "\npanic(")
	if first < 0 {
		return ""
	}

	for _, call := range frame.FindAllStringSubmatch(stack[first:], -1) {
		if function := call[1]; !isStandard(function) {
			return fmt.Sprintf(" (in %s, %s)", path.Base(function), path.Base(call[2]))
		}
	}

	return ""
}

// isStandard reports whether a function belongs to the standard library, whose import paths begin without a domain. The
// path of a program's own module may lack one, too.
func isStandard(function string) bool {
	root, _, nested := strings.Cut(function, "/")
	if !nested {
		root, _, _ = strings.Cut(function, ".")
	}
	if root == "main" || strings.Contains(root, ".") {
		return false
	}

	build, known := debug.ReadBuildInfo()
	return !known || !strings.HasPrefix(build.Main.Path+"/", root+"/")
}
