package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// foreignTexts are the files that read errors of a server, a library or a user's key func, which have no code.
var foreignTexts = []string{
	"internal/ops/cli/config/config.go", "internal/ops/cli/source/explain.go", "internal/ops/cli/usage/typos.go",
	"internal/core/identity/json.go", "internal/storage/sqldb/refusal.go", "middleware/inbox/key_first.go",
	"router/artemis/errors.go", "router/rabbit/deletion.go", "router/rabbit/topology.go",
	"internal/transport/login/errors.go", "internal/delivery/watermillcheck/outage.go",
	"router/kafka/errors.go", "internal/storage/sqldb/audit.go", "internal/storage/sqldb/errors_stmt.go",
}

// findsCauses locates an error's cause in the text of its wrapper, however either is worded.
const findsCauses = "internal/base/advice/error.go"

var searchesText = regexp.MustCompile(
	`^strings\.(Contains|Has|Cut|Trim(Pre|Suf)|Replace|Index|Split)|\.(Match|Find|ReplaceAll)String`)

func TestNoCodeDependsOnTheWordingOfAnError(t *testing.T) {
	isErrorText := func(e ast.Expr) bool { return strings.Contains(types.ExprString(e), ".Error()") }

	eachProductNode(t, func(file string, node ast.Node) {
		call, ok := node.(*ast.CallExpr)
		if !ok || slices.Contains(foreignTexts, file) || !searchesText.MatchString(types.ExprString(call.Fun)) {
			return
		}
		if file != findsCauses && slices.ContainsFunc(call.Args, isErrorText) {
			t.Errorf("%s: %s: use a typed error, or a reader of internal/storage/format", file, types.ExprString(call))
		}
	})
}

func TestInitSetsNoVariable(t *testing.T) {
	eachProductNode(t, func(file string, node ast.Node) {
		if f, ok := node.(*ast.FuncDecl); !ok || f.Name.Name != "init" || f.Recv != nil {
			return
		}
		for inner := range ast.Preorder(node) {
			if s, ok := inner.(*ast.AssignStmt); ok && s.Tok != token.DEFINE && types.ExprString(s.Lhs[0]) != "_" {
				t.Errorf("%s: init sets %s: pass a field or an argument", file, types.ExprString(s.Lhs[0]))
			}
		}
	})
}

// eachProductNode visits the syntax of the library and the CLI, without tests and conformance suites.
func eachProductNode(t *testing.T, visit func(file string, node ast.Node)) {
	t.Helper()
	others := []string{"examples/...", "tools/...", "middleware/inbox/inboxtest", "middleware/broker/brokertest"}

	for _, name := range files(t, ".go") {
		if dir := path.Dir(name); strings.HasSuffix(name, "_test.go") || matches(others, dir) || isRig(dir) {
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
