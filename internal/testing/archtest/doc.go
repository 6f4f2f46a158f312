// Package archtest tests the architecture that docs/design/architecture.md describes: the order of the packages, the
// seams between them, and the modules that a user of each public package links.
//
// Other tests check the pages: their code is in an Example, and their links, commands and tests exist.
package archtest
