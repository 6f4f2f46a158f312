package archtest

// The TestReleased tests pin only what their scenarios observe, so they cannot notice a metric, route or command that
// has no scenario. The tests in this file find these names in the source, and look for them in the pinned files.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	metricPins = "internal/testing/inttest/operators/telemetry/testdata/released/"
	cliPins    = "cmd/sekali/testdata/released/"

	howToPin = "give it a scenario in a TestReleased test, and run that test with SEKALI_PIN=add"
)

func TestEachMetricIsPinned(t *testing.T) {
	metricName := regexp.MustCompile(`^sekali[._][a-z._]+$`)
	pinsByFolder := map[string]string{
		"middleware/sekaliprom": "prometheus.txt",
		"middleware/sekaliotel": "opentelemetry.txt",
		"internal/gauges":       "opentelemetry.txt", // both plug-ins export each gauge, whose source has this spelling
	}
	const spanAttributes = "middleware/sekaliotel/traces.go"

	for folder, pins := range pinsByFolder {
		var metrics []string
		eachNodeIn(t, folder, func(file string, node ast.Node) {
			if name := stringValue(node); file != spanAttributes && metricName.MatchString(name) {
				metrics = append(metrics, name)
			}
		})

		wantPinned(t, "metric of "+folder, metrics, pinnedSubjects(t, metricPins+pins))
	}
}

func TestEachConsoleRouteIsPinned(t *testing.T) {
	methodByTable := map[string]string{"pages": "GET", "changes": "POST"}

	var routes []string
	eachNodeIn(t, "dlq/console", func(_ string, node ast.Node) {
		switch node := node.(type) {
		case *ast.ValueSpec:
			if method, isTable := methodByTable[node.Names[0].Name]; isTable {
				for _, name := range mapKeys(node) {
					routes = append(routes, method+" /"+name)
				}
			}
		case *ast.FuncDecl:
			if node.Name.Name == "serve" { // it compares the names of the routes that are no pages
				for _, name := range comparedStrings(node) {
					routes = append(routes, "GET /"+name)
				}
			}
		}
	})

	// A subject is a request, such as "GET /sekali/queue?name=orders". The console looks only at its last path element.
	request := regexp.MustCompile(`^(GET|POST) [^ ?]*/([^ ?/]*)`)
	var requested []string
	for _, subject := range cliScenarios(t) {
		if found := request.FindStringSubmatch(subject); found != nil {
			requested = append(requested, found[1]+" /"+found[2])
		}
	}

	wantPinned(t, "route", routes, requested)
}

// flags.txt gains each command without a scenario, but only a scenario pins a command's exit status and JSON.
func TestEachReleasedCommandHasAScenario(t *testing.T) {
	withoutScenario := []string{"help", "completion", "console"} // the scenarios of the routes run the console
	commands := pinnedSubjects(t, cliPins+"flags.txt")
	scenarios := cliScenarios(t)

	for _, command := range commands {
		isGroup := slices.ContainsFunc(commands, func(other string) bool { return strings.HasPrefix(other, command+" ") })
		arguments := strings.TrimPrefix(command, "sekali ")
		if isGroup || slices.Contains(withoutScenario, strings.Fields(arguments)[0]) {
			continue
		}

		runsCommand := func(scenario string) bool { return strings.HasPrefix(scenario+" ", arguments+" ") }
		if !slices.ContainsFunc(scenarios, runsCommand) {
			t.Errorf("the output of %q is not pinned: %s", command, howToPin)
		}
	}
}

// Alerts and scripts compare labels and JSON fields with these constants.
func TestEachWordOfStatusIsPinned(t *testing.T) {
	for _, words := range []struct{ folder, typeName, subject string }{
		{"internal/operate/problem", "Kind", "status, kinds of problems"},
		{"internal/storage/history", "Part", "status, parts of an instance"},
		{"internal/operate/waiting", "State", "retries list, states"},
	} {
		var constants []string
		eachNodeIn(t, words.folder, func(_ string, node ast.Node) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || len(spec.Values) == 0 {
				return
			}
			if typeName, ok := spec.Type.(*ast.Ident); ok && typeName.Name == words.typeName {
				constants = append(constants, stringValue(spec.Values[0]))
			}
		})

		wantPinned(t, words.typeName+" of "+words.folder, constants, pinnedFacts(t, cliPins+"fields.txt", words.subject))
	}
}

// eachNodeIn is eachProductNode for one package.
func eachNodeIn(t *testing.T, folder string, visit func(file string, node ast.Node)) {
	for _, name := range files(t, ".go") {
		if path.Dir(name) != folder || strings.HasSuffix(name, "_test.go") {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			visit(name, node)
		}
	}
}

// wantPinned also fails without any names, because the source has then moved out of the test's sight.
func wantPinned(t *testing.T, what string, names, pinned []string) {
	t.Helper()
	if len(names) == 0 {
		t.Errorf("found no %s: tell this test where they are now", what)
	}

	for _, name := range names {
		if !slices.Contains(pinned, name) {
			t.Errorf("the %s %q is not pinned: %s", what, name, howToPin)
		}
	}
}

// pinnedSubjects returns the lines at the margin of a file of package pinned.
func pinnedSubjects(t *testing.T, file string) (subjects []string) {
	for line := range strings.Lines(read(t, file)) {
		if !strings.HasPrefix(line, " ") {
			subjects = append(subjects, strings.TrimSpace(line))
		}
	}

	return subjects
}

// pinnedFacts returns the indented words below a subject.
func pinnedFacts(t *testing.T, file, subject string) (facts []string) {
	var current string
	for line := range strings.Lines(read(t, file)) {
		if !strings.HasPrefix(line, " ") {
			current = strings.TrimSpace(line)
		} else if current == subject {
			facts = append(facts, strings.Fields(line)...)
		}
	}

	return facts
}

// cliScenarios returns the pinned command lines and HTTP requests.
func cliScenarios(t *testing.T) (scenarios []string) {
	madeByReflection := []string{"flags.txt", "fields.txt", "types.txt"}
	for _, file := range files(t, ".txt") {
		if strings.HasPrefix(file, cliPins) && !slices.Contains(madeByReflection, path.Base(file)) {
			scenarios = append(scenarios, pinnedSubjects(t, file)...)
		}
	}

	return scenarios
}

// stringValue returns "" for a node that is no string literal.
func stringValue(node ast.Node) string {
	literal, ok := node.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return ""
	}
	value, _ := strconv.Unquote(literal.Value) // the parser has accepted it

	return value
}

// mapKeys returns the keys of the map literal in a declaration.
func mapKeys(declaration ast.Node) (keys []string) {
	for node := range ast.Preorder(declaration) {
		if entry, ok := node.(*ast.KeyValueExpr); ok {
			keys = append(keys, stringValue(entry.Key))
		}
	}

	return keys
}

// comparedStrings returns the literal of each expression such as name == "live" in a function.
func comparedStrings(function ast.Node) (literals []string) {
	for node := range ast.Preorder(function) {
		if comparison, ok := node.(*ast.BinaryExpr); ok && stringValue(comparison.Y) != "" {
			literals = append(literals, stringValue(comparison.Y))
		}
	}

	return literals
}
