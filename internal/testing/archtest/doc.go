// Package archtest holds the project's shape in tests: which package may import which, and the modules that a user of each public
// package links. docs/design/architecture.md draws the same picture; a change of either is a decision, made here first.
//
// Other tests check the pages: their code is in an Example, and their links and commands exist.
package archtest
