// Package config reads the CLI's configuration file. Its errors name the line and the fix, and quote no value: any of
// them may be a secret.
package config

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// File is a configuration file.
type File struct {
	// Default is the name of one of the systems, or empty.
	Default string
	// Systems in the order of the file. There is at least one.
	Systems []System
}

// System is the databases and the broker that belong together.
type System struct {
	// Name for --system.
	Name string
	// Inboxes are DSNs by name.
	Inboxes []Value
	// Settings are db, broker, management and table, as far as they are given.
	Settings []Value
}

// Value is a text as it was written, with its key.
type Value struct {
	Key, Text string
	Line      int
}

// Names returns the names of the systems.
func (f File) Names() (names []string) {
	for _, s := range f.Systems {
		names = append(names, s.Name)
	}

	return names
}

// Read reads and checks a file.
func Read(path string) (File, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return File{}, err
	}

	f, err := parse(text)
	if err != nil {
		return File{}, fmt.Errorf("%s:%w", path, err)
	}

	return f, nil
}

func fault(line int, format string, args ...any) error {
	return fmt.Errorf("%d: %s", line, fmt.Sprintf(format, args...))
}

func parse(text string) (f File, err error) {
	root, err := document(text)
	if err != nil {
		return f, err
	}

	var preset Value
	err = each(root, []string{"default", "systems"}, func(key, value *yaml.Node) (err error) {
		if key.Value == "default" {
			preset, err = scalar(key, value)
			return err
		}

		return each(value, nil, func(name, value *yaml.Node) error {
			s, err := system(name, value)
			f.Systems = append(f.Systems, s)
			return err
		})
	})

	switch f.Default = preset.Text; {
	case err != nil:
		return f, err
	case len(f.Systems) == 0:
		return f, errNoSystems
	case f.Default != "" && !slices.Contains(f.Names(), f.Default):
		return f, fault(preset.Line, "the default is none of the systems: write one of %s", strings.Join(f.Names(), ", "))
	}

	return f, nil
}

var errNoSystems = fault(1, `there is no system: add one below "systems:", see `+
	advice.Manual+"operations/cli.md#named-systems")

func system(name, node *yaml.Node) (System, error) {
	s := System{Name: name.Value}
	err := each(node, []string{"inboxes", "db", "broker", "management", "table"}, func(key, value *yaml.Node) error {
		if key.Value != "inboxes" {
			v, err := scalar(key, value)
			s.Settings = append(s.Settings, v)
			return err
		}

		return each(value, nil, func(name, value *yaml.Node) error {
			v, err := scalar(name, value)
			s.Inboxes = append(s.Inboxes, v)
			return err
		})
	})
	if err == nil && len(s.Inboxes) == 0 && !slices.ContainsFunc(s.Settings, func(v Value) bool { return v.Key == "db" }) {
		err = fault(name.Line, `this system has no database: add "inboxes:" or "db:"`)
	}

	return s, err
}

var name = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)

// each visits a mapping. Without known keys, its keys are names.
func each(node *yaml.Node, known []string, visit func(key, value *yaml.Node) error) error {
	if node.Kind != yaml.MappingNode {
		return fault(node.Line, `expected indented lines of the form "name: value", without dashes, and with a blank after the colon`)
	}

	seen := make(map[string]int)
	for pair := range slices.Chunk(node.Content, 2) {
		key, value := pair[0], pair[1]
		if value.Kind == yaml.AliasNode {
			value = value.Alias
		}

		switch {
		case known != nil && !slices.Contains(known, key.Value):
			return fault(key.Line, "unknown key: write one of %s, or check the indentation", strings.Join(known, ", "))
		case key.Kind != yaml.ScalarNode || !name.MatchString(key.Value):
			return fault(key.Line, "this is no name: use ASCII letters, digits, dots, dashes and underscores")
		case seen[key.Value] > 0:
			return fault(key.Line, "%s is already in line %d: remove or rename one of them", key.Value, seen[key.Value])
		}
		seen[key.Value] = key.Line

		if err := visit(key, value); err != nil {
			return err
		}
	}

	return nil
}

func scalar(key, node *yaml.Node) (v Value, err error) {
	v = Value{Key: key.Value, Text: strings.TrimSpace(node.Value), Line: key.Line}
	switch {
	case node.Kind != yaml.ScalarNode || node.Style&yaml.TaggedStyle != 0:
		err = fault(v.Line, "%s takes one text: write it after the colon, in single quotes if it begins with punctuation", v.Key)
	case v.Text == "" || node.Tag == "!!null":
		err = fault(v.Line, "%s has no value: give one, or remove the line", v.Key)
	case strings.ContainsFunc(v.Text, unicode.IsControl):
		err = fault(v.Line, "%s has a line break or an escape: write it on one line, in single quotes if any", v.Key)
	}

	return v, err
}

// pasted reports whether a character is one that chats and word processors put in.
func pasted(r rune) bool {
	return !unicode.IsPrint(r) && r != '\t' || strings.ContainsRune("“”‘’", r)
}

// document returns the only YAML document of a text.
func document(text string) (*yaml.Node, error) {
	for i, line := range strings.Split(text, "\n") { // the parser would name no line
		if !utf8.ValidString(line) {
			return nil, fault(i+1, "this is not text in UTF-8: save the file in that encoding")
		}
		if code, _, _ := strings.Cut(line, "#"); strings.ContainsFunc(code, pasted) {
			return nil, fault(i+1, "there is an invisible character or a typographic quote: type the line again")
		}
	}

	var first, second yaml.Node
	decoder := yaml.NewDecoder(strings.NewReader(text))
	err := decoder.Decode(&first)
	if err == nil {
		err = decoder.Decode(&second)
	}

	switch {
	case err == nil:
		return nil, fault(second.Line, "a second document begins: keep all systems in one")
	case !errors.Is(err, io.EOF):
		line := 1
		if syntax, ok := errors.AsType[*yaml.LoadError](err); ok { // its text may quote a password
			line = max(cmp.Or(syntax.ContextMark.Line, syntax.Mark.Line), 1)
		}
		return nil, fault(line, "not valid YAML from about here: indent with spaces, and put values in single quotes")
	case len(first.Content) == 0 || first.Content[0].Tag == "!!null":
		return nil, errNoSystems
	}

	return first.Content[0], nil
}
