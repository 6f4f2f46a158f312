// Package archtest tests the architecture that docs/design/architecture.md describes: the layers of the packages, the
// seams between them, and the modules that a user of each public package links.
//
// Other tests check the pages: their code is in an Example, and their links, commands and tests exist.
//
// # Packages outside their layer
//
// The formats outboxrow and numbering store whole messages, so they belong to the delivery layer. The modules sekaliprom
// and sekaliotel import internal/base/secret and internal/base/gauges.
//
// # Lists
//
// invariants.txt names the quick tests of each invariant. assumptions.md lists the private details and error texts of other
// software on which Sekali depends, and what Sekali infers where nothing is declared.
package archtest
