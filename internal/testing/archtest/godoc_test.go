package archtest

import (
	"cmp"
	"go/ast"
	"go/doc"
	markup "go/doc/comment"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTheRootCommentListsEachPublicPackage(t *testing.T) {
	all := packageDocs(t)
	for name := range all {
		link := "[" + path.Join(module, name) + "]"
		if name != "." && isPublic(name) && !strings.Contains(all["."].Doc, link) {
			t.Errorf("doc.go lacks %s: add it to the group of those who need it", link)
		}
	}
}

// pkg.go.dev shows no fields for an alias of an internal struct, so the comment of the alias lists them.
func TestAliasesListTheirFields(t *testing.T) {
	all, checked := packageDocs(t), 0
	for name, p := range all {
		if !isPublic(name) {
			continue
		}
		for _, alias := range p.Types {
			hidden := hiddenStruct(all, p, alias)
			if hidden == nil {
				continue
			}

			checked++
			got, want := byAliases(p, listedFields(alias.Doc)), byAliases(p, exportedFields(hidden))
			if !slices.Equal(got, want) {
				t.Errorf("%s.%s: its comment lists the fields %q, want %q", name, alias.Name, got, want)
			}
		}
	}
	if checked == 0 {
		t.Error("found no alias of an internal struct: delete this test if there is none")
	}
}

// hiddenStruct returns the struct of an internal package that a type is declared as, or nil.
func hiddenStruct(all map[string]*doc.Package, p *doc.Package, alias *doc.Type) *ast.StructType {
	qualifier, name, _ := strings.Cut(types.ExprString(declaredAs(alias)), ".")
	importPath, _ := p.Parser().LookupPackage(qualifier)

	target := all[folder(importPath)]
	if target == nil || isPublic(folder(importPath)) {
		return nil
	}
	for _, other := range target.Types {
		if fields, ok := declaredAs(other).(*ast.StructType); ok && other.Name == name {
			return fields
		}
	}

	return nil
}

func declaredAs(t *doc.Type) ast.Expr {
	if spec, ok := t.Decl.Specs[0].(*ast.TypeSpec); ok {
		return spec.Type
	}

	return nil
}

// exportedFields returns "Name type" for each field. go/doc has removed the unexported ones.
func exportedFields(s *ast.StructType) (all []string) {
	for _, field := range s.Fields.List {
		if len(field.Names) == 0 {
			all = append(all, types.ExprString(field.Type))
		}
		for _, name := range field.Names {
			all = append(all, name.Name+" "+types.ExprString(field.Type))
		}
	}

	return all
}

// byAliases writes the types of fields as the users of p know them: by its alias, if it has one.
func byAliases(p *doc.Package, fields []string) []string {
	aliases := make(map[string]string)
	for _, t := range p.Types {
		if other, ok := declaredAs(t).(*ast.SelectorExpr); ok {
			aliases[types.ExprString(other)] = t.Name
		}
	}

	for i, field := range fields {
		fields[i] = qualifiedName.ReplaceAllStringFunc(field, func(name string) string { return cmp.Or(aliases[name], name) })
	}

	return fields
}

var qualifiedName = regexp.MustCompile(`\w+\.\w+`)

// listedFields returns "Name type" for each indented line of a comment, unless it only continues a remark.
func listedFields(text string) (all []string) {
	for line := range strings.Lines(text) {
		if field, _, _ := strings.Cut(line, "//"); strings.HasPrefix(line, "\t") && strings.TrimSpace(field) != "" {
			all = append(all, strings.Join(strings.Fields(field), " "))
		}
	}

	return all
}

var (
	unlinked = regexp.MustCompile(`(^|[\s(])\[[\w*][\w./ -]*\]`)
	barePage = regexp.MustCompile(`(^|\s)docs/\S+\.md`)
)

// pkg.go.dev prints a doc link that does not resolve as it is, and cannot link a page that is named by its path.
func TestDocLinksResolve(t *testing.T) {
	all := packageDocs(t)
	for name, p := range all {
		if slices.Contains(strings.Split(name, "/"), "internal") {
			continue
		}
		if page := barePage.FindString(p.Doc); page != "" {
			t.Errorf("%s: the package comment names %s: give its URL", name, strings.TrimSpace(page))
		}

		for _, text := range docComments(p) {
			for _, span := range spans(p.Parser().Parse(text).Content) {
				if fault := linkFault(all, span); fault != "" {
					t.Errorf("%s: %s", name, fault)
				}
			}
		}
	}
}

func linkFault(all map[string]*doc.Package, span markup.Text) string {
	switch span := span.(type) {
	case markup.Plain:
		if found := unlinked.FindString(string(span)); found != "" {
			return strings.TrimSpace(found) + " is no link: correct the name, or give the package's full path"
		}
	case *markup.DocLink:
		if !strings.HasPrefix(span.ImportPath, module) {
			return "" // the parser has found a name of the package itself
		}
		target := all[folder(span.ImportPath)]
		if target == nil || span.Name != "" && !target.Parser().LookupSym(span.Recv, span.Name) {
			return span.DefaultURL("") + " does not exist"
		}
	}

	return ""
}

// spans returns the text of all paragraphs, also of those in lists.
func spans(blocks []markup.Block) (all []markup.Text) {
	for _, b := range blocks {
		switch b := b.(type) {
		case *markup.Paragraph:
			all = append(all, b.Text...)
		case *markup.List:
			for _, item := range b.Items {
				all = append(all, spans(item.Content)...)
			}
		}
	}

	return all
}

// docComments returns the comments of a package and of its exported declarations.
func docComments(p *doc.Package) []string {
	all, funcs, values := []string{p.Doc}, p.Funcs, slices.Concat(p.Consts, p.Vars)
	for _, t := range p.Types {
		all = append(all, t.Doc)
		funcs, values = slices.Concat(funcs, t.Funcs, t.Methods), slices.Concat(values, t.Consts, t.Vars)
	}
	for _, f := range funcs {
		all = append(all, f.Doc)
	}
	for _, v := range values {
		all = append(all, v.Doc)
	}

	return all
}

// parsedDocs is the result of packageDocs. The tests that use it do not run in parallel.
var parsedDocs map[string]*doc.Package

// packageDocs returns the documentation of the repository's packages, by folder.
func packageDocs(t *testing.T) map[string]*doc.Package {
	t.Helper()
	if parsedDocs != nil {
		return parsedDocs
	}

	positions, sources := token.NewFileSet(), map[string][]*ast.File{}
	for _, name := range files(t, ".go") {
		if strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
			continue
		}
		file, err := parser.ParseFile(positions, name, read(t, name), parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		sources[path.Dir(name)] = append(sources[path.Dir(name)], file)
	}

	all := map[string]*doc.Package{}
	for name, parsed := range sources {
		p, err := doc.NewFromFiles(positions, parsed, path.Join(module, name))
		if err != nil {
			t.Fatal(err)
		}
		all[name] = p
	}

	parsedDocs = all
	return all
}
