package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

const peek = "internal/base/peek"

// readsPublicFields has the files that select fields by reflection, but only exported fields, or only the fields' types.
var readsPublicFields = []string{
	"internal/core/txn/find.go",
	"internal/sekalitest/faults/place.go",
	"internal/storage/sqldb/errors.go", // its Field is a method of a driver's error
	"middleware/inbox/panic.go",
	"router/service/codec_fields.go",
	"router/service/codec_spelling_trial.go",
	"router/service/codec_tags.go",
	"router/service/key.go",
	"router/service/releases_shape.go",
}

var (
	unsafeCalls    = []string{"UnsafePointer", "UnsafeAddr", "NewAt", "SliceAt"}
	fieldSelectors = []string{"Field", "Fields", "FieldByName", "FieldByNameFunc", "FieldByIndex", "FieldByIndexErr"}
)

// privateReads returns the imports and calls with which a file could read private memory.
func privateReads(name string, file *ast.File) (found []string) {
	imports := func(wanted string) bool {
		return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"`+wanted+`"` })
	}
	if imports("unsafe") {
		found = append(found, "unsafe")
	}
	mayReflect := imports("reflect") || imports(path.Join(module, peek))
	checksFields := mayReflect && !slices.Contains(readsPublicFields, name)

	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		if receiver, ok := method.X.(*ast.Ident); ok && (receiver.Name == "strings" || receiver.Name == "bytes") {
			continue
		}
		if slices.Contains(unsafeCalls, method.Sel.Name) || checksFields && slices.Contains(fieldSelectors, method.Sel.Name) {
			found = append(found, method.Sel.Name)
		}
	}

	return found
}

func TestOnlyOnePackageReadsPrivateMemory(t *testing.T) {
	eachProductNode(t, func(name string, node ast.Node) {
		file, ok := node.(*ast.File)
		if !ok || path.Dir(name) == peek {
			return
		}
		if found := privateReads(name, file); len(found) > 0 {
			t.Errorf("%s uses %s: add a named read to %s, or use peek.Public", name, strings.Join(found, ", "), peek)
		}
	})

	all := list(t)
	for _, imported := range all[path.Join(module, peek)].Imports {
		if !all[imported].Standard {
			t.Errorf("%s imports %s, which every user of the inbox would link", peek, imported)
		}
	}
}

func TestAReadOfPrivateMemoryIsFound(t *testing.T) {
	for code, want := range map[string]int{
		`import u "unsafe"`: 1,
		`import "reflect"; var _ = reflect.NewAt(t, v.UnsafePointer())`:      2,
		`import "reflect"; var _ = reflect.ValueOf(x).FieldByName("dc")`:     1,
		`import "reflect"; var _ = strings.Fields(reflect.TypeOf(x).Name())`: 0,
		`var _ = form.Field("name")`:                                         0,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "a.go", "package a; "+code, 0)
		if err != nil {
			t.Fatal(err)
		}
		if found := privateReads("a.go", file); len(found) != want {
			t.Errorf("%s: found %q", code, found)
		}
	}
}
