package main

import "go/types"

// surface finds all declarations that a user's program can reach: the exported names of public packages, and the
// unexported or internal types that they mention.
type surface struct {
	own      map[string]bool
	seen     map[types.Type]bool
	packages map[string]map[string]types.Object // by path and name
}

func (s *surface) add(object types.Object) {
	if object.Pkg() == nil || !s.own[object.Pkg().Path()] {
		return
	}
	path := object.Pkg().Path()
	if s.packages[path][object.Name()] != nil {
		return
	}
	if s.packages[path] == nil {
		s.packages[path] = map[string]types.Object{}
	}
	s.packages[path][object.Name()] = object

	s.walk(object.Type())
}

func (s *surface) walk(t types.Type) {
	if s.seen[t] {
		return
	}
	s.seen[t] = true

	switch t := t.(type) {
	case *types.Alias:
		s.add(t.Obj())
		s.walkGeneric(t.TypeParams(), t.TypeArgs())
		s.walk(t.Rhs())
	case *types.Named:
		s.add(t.Obj())
		s.walkGeneric(t.TypeParams(), t.TypeArgs())
		s.walk(t.Origin().Underlying())
		for method := range t.Origin().Methods() {
			if method.Exported() {
				s.walk(method.Type())
			}
		}
	case *types.Struct:
		for field := range t.Fields() {
			if visible(field) {
				s.walk(field.Type())
			}
		}
	case *types.Interface:
		for embedded := range t.EmbeddedTypes() {
			s.walk(embedded)
		}
		for method := range t.ExplicitMethods() {
			s.walk(method.Type())
		}
	case *types.Union:
		for term := range t.Terms() {
			s.walk(term.Type())
		}
	case *types.Signature:
		s.walkGeneric(t.TypeParams(), nil)
		s.walk(t.Params())
		s.walk(t.Results())
	case *types.Tuple:
		for variable := range t.Variables() {
			s.walk(variable.Type())
		}
	case *types.Map:
		s.walk(t.Key())
		s.walk(t.Elem())
	case container:
		s.walk(t.Elem())
	}
}

// container is a pointer, slice, array or channel.
type container interface{ Elem() types.Type }

func (s *surface) walkGeneric(params *types.TypeParamList, args *types.TypeList) {
	for param := range params.TypeParams() {
		s.walk(param.Constraint())
	}
	for arg := range args.Types() {
		s.walk(arg)
	}
}

// visible reports whether users can select the field, or fields and methods through it.
func visible(field *types.Var) bool { return field.Exported() || field.Embedded() }
