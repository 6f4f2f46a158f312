package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/txtar"
)

// breaks lists the incompatible changes since a baseline. Internal types that the API exposes are compared, too.
func breaks(name string, current *build) ([]string, error) {
	text, err := os.ReadFile(name) //nolint:gosec // the developer names it
	if err != nil {
		return nil, err
	}
	archive := txtar.Parse(text)
	released := &baseline{files: archive.Files, dependencies: current, checked: map[string]*types.Package{}}

	var found []string
	for _, file := range archive.Files {
		before, err := released.Import(file.Name)
		if err != nil {
			return found, err
		}
		after, err := current.Import(file.Name)
		if err != nil {
			return found, err
		}

		for _, change := range apidiff.Changes(before, after).Changes {
			if !change.Compatible {
				found = append(found, file.Name+": "+change.Message)
			}
		}
	}
	return found, nil
}

// baseline imports the packages of a release. It shares dependencies with the current build, so a change in the
// standard library is not reported as ours.
type baseline struct {
	files        []txtar.File
	dependencies types.Importer
	checked      map[string]*types.Package
}

func (b *baseline) Import(path string) (*types.Package, error) {
	if pkg := b.checked[path]; pkg != nil {
		return pkg, nil
	}
	i := slices.IndexFunc(b.files, func(file txtar.File) bool { return file.Name == path })
	if i < 0 {
		return b.dependencies.Import(path)
	}

	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, b.files[i].Data, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	config := types.Config{Importer: b, IgnoreFuncBodies: true}
	b.checked[path], err = config.Check(path, positions, []*ast.File{file}, nil)
	return b.checked[path], err
}
