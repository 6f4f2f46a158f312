package config

import (
	"reflect"
	"strings"
	"testing"
)

const sample = `default: a # the usual one
systems:
  a:
    inboxes:
      stock: &stock u:s3cret@tcp(h:1)/db
      2024: "x.db"
    db: *stock
`

func TestAFileIsReadWithItsLines(t *testing.T) {
	const dsn = "u:s3cret@tcp(h:1)/db"
	want := File{"a", []System{{"a", []Value{{"stock", dsn, 5}, {"2024", "x.db", 6}}, []Value{{"db", dsn, 7}}}}}

	if got, err := parse(sample); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

var faults = map[string]string{
	"":                                       "1: there is no system",
	"# nothing\n---\n":                       "1: there is no system",
	"s3cret":                                 "1: expected indented lines",
	"default: s3cret\n" + sample[27:]:        "1: the default is none of the systems: write one of a",
	sample + "    s3cret: x":                 "8: unknown key: write one of inboxes, db, broker",
	sample + "broker: amqp://u:s3cret@h":     "8: unknown key: write one of default, systems",
	sample + "    db: s3cret":                "8: db is already in line 7",
	sample + "  a: {db: s3cret}":             "8: a is already in line 3",
	sample + "  u:s3cret@h: {db: x}":         "8: this is no name",
	sample + "  b: {broker: s3cret}":         "8: this system has no database",
	sample + "  b: {<<: {db: s3cret}}":       "8: unknown key",
	sample + "  b:\n    inboxes: [s3cret]":   "9: expected indented lines",
	sample + "  b: &b {inboxes: *b}":         "8: inboxes takes one text",
	sample + "    broker:":                   "8: broker has no value",
	sample + "    broker: !vault s3cret":     "8: broker takes one text",
	sample + "    broker: “amqp://s3cret”":   "8: there is an invisible character or a typographic quote",
	sample + "    broker:\u00a0s3cret":       "8: there is an invisible character",
	sample + `    table: "C:\new"`:           "8: table has a line break or an escape",
	sample + "    broker: *s3cret":           "not valid YAML",
	sample + "    broker: @s3cret":           "8: not valid YAML",
	sample + "\tbroker: s3cret":              "8: not valid YAML",
	sample + "    broker: s3cret\xe9":        "8: this is not text in UTF-8",
	sample + "---\nsystems: {b: {db: x.db}}": "8: a second document",
}

func TestAFaultHasItsLineAndNoSecret(t *testing.T) {
	for text, want := range faults {
		if _, err := parse(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample)
	for text := range faults {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		file, err := parse(text)
		if err == nil && len(file.Systems) == 0 || err != nil && strings.Contains(err.Error(), "s3cret@") {
			t.Errorf("got %v, %v", file, err)
		}
	})
}
