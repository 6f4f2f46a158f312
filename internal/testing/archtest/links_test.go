package archtest

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A hidden link gives Sekali's own packages methods of a public type that users cannot call. A type needs at most one, and
// a configuration needs none.
func TestHiddenLinksAreFew(t *testing.T) {
	want := []string{
		"dlq.Letters: privateLink",
		"dlq/console.Handler: entry",
		"middleware/calls.Ledger: privateLink",
		"middleware/endpoint.Store: privateLink",
		"middleware/inbox.Inbox: privateLink",
		"middleware/order.Store: privateLink",
		"middleware/outbox.Outbox: linkedParts",
		"router/service.App: consoleLink",
	}
	if got := hiddenLinks(t); !slices.Equal(got, want) {
		t.Errorf("the links are %q, want %q: pass a field or an argument between internal packages instead", got, want)
	}
}

// hiddenLinks returns what the public structs embed from another package under an unexported alias.
func hiddenLinks(t *testing.T) (links []string) {
	aliases := make(map[string]bool)    // by folder and name
	embedded := make(map[string]string) // the folder and name of the embedded type, by link

	eachProductNode(t, func(file string, node ast.Node) {
		spec, ok := node.(*ast.TypeSpec)
		dir := path.Dir(file)
		if !ok || !isPublic(dir) {
			return
		}

		if spec.Assign.IsValid() && !spec.Name.IsExported() {
			aliases[dir+"."+spec.Name.Name] = true
		}
		if fields, ok := spec.Type.(*ast.StructType); ok && spec.Name.IsExported() {
			for _, field := range fields.Fields.List {
				if name := types.ExprString(field.Type); len(field.Names) == 0 {
					embedded[dir+"."+spec.Name.Name+": "+name] = dir + "." + strings.TrimPrefix(name, "*")
				}
			}
		}
	})

	for link, name := range embedded {
		if aliases[name] {
			links = append(links, link)
		}
	}
	slices.Sort(links)

	return links
}

// A copy of a configuration needs a conversion, which forgets each field that is added later.
func TestNoConfigurationIsDefinedTwice(t *testing.T) {
	fields := make(map[string][]string) // by folder and name
	eachProductNode(t, func(file string, node ast.Node) {
		spec, ok := node.(*ast.TypeSpec)
		if !ok || !configurationName.MatchString(spec.Name.Name) {
			return
		}
		if definition, ok := spec.Type.(*ast.StructType); ok {
			fields[path.Dir(file)+"."+spec.Name.Name] = fieldsOf(definition)
		}
	})
	if len(fields["router.Config"]) == 0 {
		t.Fatal("the search has not found router.Config")
	}

	const fewestFields = 5 // small structs can agree by chance
	for name, own := range fields {
		for other, theirs := range fields {
			if name < other && len(own) >= fewestFields && slices.Equal(own, theirs) {
				t.Errorf("%s and %s have the same fields: keep one of them", name, other)
			}
		}
	}
}

var configurationName = regexp.MustCompile(`(Config|Options|Settings)$`)

// fieldsOf returns the names of a struct's exported fields, sorted.
func fieldsOf(definition *ast.StructType) (names []string) {
	for _, field := range definition.Fields.List {
		for _, name := range field.Names {
			if name.IsExported() {
				names = append(names, name.Name)
			}
		}
	}
	slices.Sort(names)

	return names
}
