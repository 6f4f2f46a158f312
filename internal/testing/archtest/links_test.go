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

// besideThePath are the hidden links that carry nothing for the README's message, with the reason.
var besideThePath = map[string]string{
	"dlq.Letters: privateLink":                     "operators",
	"dlq.Letters: linkedAccounts":                  "operators and collectors",
	"dlq/console.Handler: entry":                   "the web console",
	"middleware/calls.Ledger: privateLink":         "calls",
	"middleware/endpoint.Store: privateLink":       "HTTP requests",
	"middleware/order.Store: privateLink":          "ordered consumers",
	"middleware/order.Store: linkedGroups":         "ordered consumers",
	"router/service.App: consoleLink":              "the web console",
	"router/rabbit.ConnectionConfig: linkedDropin": "only sekaliamqp sets it",
	"router/rabbit.PublisherConfig: linkedDropin":  "only sekaliamqp sets it",
	"router/rabbit.SubscriberConfig: linkedDropin": "only sekaliamqp sets it",
}

func TestTheMessageOfTheREADMEPassesTwoHiddenLinks(t *testing.T) {
	all := hiddenLinks(t)
	for link := range besideThePath {
		if !slices.Contains(all, link) {
			t.Errorf("%s does not exist: take it off the list", link)
		}
	}

	passed := slices.DeleteFunc(all, func(link string) bool { return besideThePath[link] != "" })
	want := []string{"middleware/inbox.Inbox: privateLink", "middleware/outbox.Outbox: linkedParts"}
	if !slices.Equal(passed, want) {
		t.Errorf("the links are %q, want %q: pass a field or an argument between internal packages instead", passed, want)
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

// The compiler checks the conversion of router.Config. It cannot check these, because the structs embed different types.
func TestEverySettingOfAStackReachesTheInternalStack(t *testing.T) {
	settings := slices.Concat(
		fieldNames(t, "middleware/idempotent.go", "Config"), fieldNames(t, "middleware/stack.go", "StackConfig"))

	for caller, code := range map[string]string{
		"package middleware": read(t, "middleware/idempotent.go") + read(t, "middleware/stack.go"),
		"the engine":         read(t, "router/internal/engine/settings.go"),
	} {
		for _, name := range settings {
			if !regexp.MustCompile(`\b` + name + `: +c\.` + name + `,`).MatchString(code) {
				t.Errorf("%s does not pass %s to the stack", caller, name)
			}
		}
	}
}

// fieldNames leaves out embedded fields.
func fieldNames(t *testing.T, file, structName string) (names []string) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, read(t, file), parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	for node := range ast.Preorder(parsed) {
		spec, ok := node.(*ast.TypeSpec)
		if !ok || spec.Name.Name != structName {
			continue
		}
		if fields, ok := spec.Type.(*ast.StructType); ok {
			for _, field := range fields.Fields.List {
				for _, name := range field.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	if len(names) == 0 {
		t.Fatalf("%s has no struct %s", file, structName)
	}

	return names
}
