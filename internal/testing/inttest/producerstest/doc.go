// Package producerstest runs the programs of docs/guides/producers.md, with the real clients of other
// languages. Each sends its message twice, and a consumer handles it once. The package has no code
// besides the tests.
package producerstest
