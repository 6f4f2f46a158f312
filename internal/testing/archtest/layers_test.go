package archtest

import (
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

// layers lists the folders from the top down. A package imports only from its own layer and the layers below.
// "/..." stands for a folder with all below it, and the longest rule that matches a package counts.
var layers = [][]string{
	{"cmd/..."},
	{"internal/ops/...", "dlq/console", "dlq/erase", "dlq/replay"},
	{"middleware", "middleware/sekalitest", "router/service/servicetest", "internal/sekalitest/..."},
	{"router/...", "internal/servicelink"},
	{"dlq", "dlq/internal/..."},
	{"middleware/..."},
	{"internal/delivery/...", "internal/transport/..."},
	{"middleware/inbox/..."},
	{"internal/core/...", "internal/storage/...", "middleware/inbox/driver", "middleware/broker"},
	{"internal/base/..."},
}

// isRig reports whether a package serves only the project's own tests. It may import all layers, and none may import it.
func isRig(name string) bool {
	rigs := []string{"internal/testing/...", "middleware/inbox/internal/sqltest", "router/internal/wrappers"}
	return matches(rigs, name) || path.Base(name) == "blackbox"
}

// layerOf returns the index of a package's layer, or -1.
func layerOf(name string) int {
	layer, longest := -1, ""
	for i, rules := range layers {
		for _, rule := range rules {
			isCloser := rule == name || len(rule) > len(longest) && longest != name
			if matches([]string{rule}, name) && isCloser && !isRig(name) {
				layer = i
				longest = rule
			}
		}
	}

	return layer
}

func mayImport(from, to string) bool { return layerOf(to) >= layerOf(from) }

func in(parent string, names ...string) (folders []string) {
	for _, name := range names {
		folders = append(folders, path.Join(parent, name))
	}
	return folders
}

func TestNoPackageImportsFromAHigherLayer(t *testing.T) {
	all := list(t)
	for _, name := range ours(all) {
		if layerOf(name) < 0 {
			if !isFree(name) && !isRig(name) {
				t.Errorf("%s is in no layer: move it into one of their folders", name)
			}
			continue
		}

		for _, imported := range all[path.Join(module, name)].Imports {
			if strings.HasPrefix(imported, module) && !mayImport(name, folder(imported)) {
				t.Errorf("%s imports %s, which is above it: move the shared code down", name, folder(imported))
			}
		}
	}
}

func TestNoGroupOfCommandsImportsAnother(t *testing.T) {
	groups := in(path.Join(module, "internal/ops/cli"), "status", "console", "explain", "dlq", "waiting", "outbox", "calls",
		"order", "erase", "inbox", "offsets", "migrate", "environment", "recovery")

	all := list(t)
	for _, group := range groups {
		if len(all[group].Deps) == 0 {
			t.Errorf("%s does not exist", folder(group))
		}
		for _, dep := range all[group].Deps {
			if slices.Contains(groups, dep) {
				t.Errorf("%s depends on %s: move what they share to a package of its own", folder(group), folder(dep))
			}
		}
	}
}

func TestAnImportFromAboveIsRefused(t *testing.T) {
	for from, to := range map[string]string{
		"internal/base/advice":         "internal/core/txn",
		"internal/storage/format/wire": "middleware/inbox",
		"internal/core/txn":            "middleware/broker/sqlqueue",
		"middleware/inbox/driver":      "middleware/inbox/pginbox",
		"internal/delivery/settle":     "internal/ops/restore/replay",
		"middleware/order":             "dlq",
		"middleware/outbox":            "middleware",
		"dlq":                          "router/rabbit",
		"router":                       "internal/ops/system",
		"router/service/protobuf":      "middleware",
		"router/service":               "internal/sekalitest/faults",
		"middleware":                   "dlq/console",
		"router/service/servicetest":   "internal/testing/testkit",
	} {
		if mayImport(from, to) {
			t.Errorf("%s may import %s", from, to)
		}
	}
}

// A template can call any method by its name, so the linker keeps all exported methods of a program that has one.
func TestTheREADMEProgramLinksNoConsoleAndNoTemplates(t *testing.T) {
	const clause = "package main\n"
	_, program, _ := strings.Cut(read(t, "README.md"), "```go\n"+clause)
	file, err := parser.ParseFile(token.NewFileSet(), "README.md", clause+program, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}

	all := list(t)
	var deps []string
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		deps = append(deps, imported)
		deps = append(deps, all[imported].Deps...)
	}
	if !slices.Contains(deps, path.Join(module, "internal/delivery/settle")) {
		t.Fatalf("these are not the dependencies of a service: %q", deps)
	}

	for _, dep := range deps {
		if layerOf(folder(dep)) == layerOf("internal/ops") || dep == "text/template" {
			t.Errorf("the README's program links %s", folder(dep))
		}
	}
}
