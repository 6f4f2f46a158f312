// Package keys tests that a message keeps its identity on every store and across an upgrade. It sends one event in
// the forms of many producers. The files content_* test how two messages with one key are compared.
package keys
