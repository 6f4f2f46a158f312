package service

// encoding/json does not export its list of a struct's fields, so this file derives that list by the same rules.
// TestFieldsAreThoseThatEncodingJSONFills compares the two.

import (
	"cmp"
	"encoding"
	"encoding/json/jsontext"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// jsonTag is the parsed tag "json" of a field. encoding/json ignores the options inline and unknown. With json.Unmarshal,
// case:ignore is the default, and does not ignore separators.
type jsonTag struct {
	present bool
	name    string // empty if the tag gives none
	options []string
}

func tagOf(f reflect.StructField) jsonTag {
	text, present := f.Tag.Lookup("json")
	parts := strings.Split(text, ",")
	name := parts[0]

	if strings.ContainsAny(name, "\\'\"`") { // of a malformed name, only a leading identifier counts
		name = name[:strings.IndexFunc(name, func(r rune) bool { return r != '_' && !unicode.In(r, unicode.L, unicode.N) })]
		if strings.IndexFunc(name, unicode.IsNumber) == 0 {
			name = ""
		}
	}

	return jsonTag{present: present, name: name, options: parts[1:]}
}

// isSkipped reports whether encoding/json never fills a field.
func isSkipped(f reflect.StructField) bool {
	promotesFields := f.Anonymous && elem(f.Type).Kind() == reflect.Struct
	return f.Tag.Get("json") == "-" || !f.IsExported() && !promotesFields
}

// embedding is a struct whose fields count as fields of the outermost struct.
type embedding struct {
	kind        reflect.Type
	index       []int // empty for the outermost struct
	amongTagged bool  // it has no tag itself, in a struct whose tags name members
	repeated    bool  // its type was embedded before, so the structs that it embeds are not read again
}

// fieldsOf returns the fields of a struct that a member can fill, the shallowest first. A field without a name takes all
// members that fill no other field: it is a map or a jsontext.Value with the option embed.
func fieldsOf(t reflect.Type) []field {
	var all []field
	seen := map[reflect.Type]bool{t: true}

	for todo := []embedding{{kind: t}}; len(todo) > 0; todo = todo[1:] {
		owner := todo[0]
		owner.amongTagged = owner.amongTagged || namesMembers(owner.kind)

		for f := range owner.kind.Fields() {
			if isSkipped(f) {
				continue
			}
			f.Index = slices.Concat(owner.index, f.Index)
			tag := tagOf(f)
			inner := elem(f.Type)
			hasEmbed := tag.name == "" && slices.Contains(tag.options, "embed")

			switch {
			case inner.Kind() == reflect.Struct && (hasEmbed || f.Anonymous && tag.name == ""):
				if !owner.repeated {
					todo = append(todo, embedding{
						kind: inner, index: f.Index, amongTagged: owner.amongTagged && !tag.present, repeated: seen[inner],
					})
				}
				seen[inner] = true
			case hasEmbed && holdsMembers(inner):
				all = append(all, field{index: f.Index, nested: inner})
			default:
				all = append(all, owner.field(f, tag))
			}
		}
	}

	return slices.DeleteFunc(slices.Clone(all), func(f field) bool { return slices.ContainsFunc(all, f.isHiddenBy) })
}

// namesMembers reports whether a tag of a struct's own fields has a name.
func namesMembers(t reflect.Type) bool {
	for f := range t.Fields() {
		if !isSkipped(f) && tagOf(f).name != "" {
			return true
		}
	}

	return false
}

// holdsMembers reports whether a field of type t can take the unknown members of its struct.
func holdsMembers(t reflect.Type) bool {
	if t.Kind() != reflect.Map {
		return t == reflect.TypeFor[jsontext.Value]()
	}

	return t.Key().Kind() == reflect.String && !implements[encoding.TextUnmarshaler](t.Key())
}

// ormColumns are the fields of an ORM's base type, such as gorm.Model.
var ormColumns = set("ID CreatedAt UpdatedAt DeletedAt")

// field describes one of the struct's own fields.
func (e embedding) field(f reflect.StructField, tag jsonTag) field {
	name := cmp.Or(tag.name, f.Name)
	isOmitted := slices.ContainsFunc(tag.options, func(option string) bool { return strings.Contains(option, "omit") })
	described := field{
		name: name, index: f.Index, nested: nestedType(f.Type), metadata: metadataNames[identity.Fold(name)],
		optional: f.Type.Kind() == reflect.Pointer || isOmitted,
		named:    tag.name != "", exactCase: slices.Contains(tag.options, "case:strict"),
	}

	_, hasTimestamp := e.kind.FieldByName("CreatedAt")
	switch {
	case tag.present:
		described.purpose = forBody
	case len(e.index) > 0 && hasTimestamp && ormColumns[f.Name]:
		described.purpose = forORM
	case e.amongTagged:
		described.purpose = probablyNotForBody
	}

	return described
}

// isHiddenBy reports whether another field keeps f from being filled. Of fields with one name, the shallowest wins, and
// then one whose tag has the name. If two are equal in both, neither is filled.
func (f field) isHiddenBy(other field) bool {
	if other.name != f.name || slices.Equal(other.index, f.index) {
		return false
	}
	if len(other.index) != len(f.index) {
		return len(other.index) < len(f.index)
	}

	return other.named || !f.named
}
