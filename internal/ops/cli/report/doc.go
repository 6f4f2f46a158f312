// Package report prints results: tables for people, and one JSON object a line for scripts. It
// replaces control characters, so that texts of messages cannot change a terminal.
package report
