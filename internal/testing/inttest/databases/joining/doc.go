// Package joining compares the joining pools with plain pools. It has no code besides the tests.
//
// The specification: a repository program that runs on Inbox.DB or pgxinbox.DB inside a handler gives a result that the
// plain pool can give under some schedule, or the run fails, names the cause and changes nothing. A result is the
// tables, and the values and error kinds that the program saw. The only exceptions are in differences_test.go.
//
// Programs are drawn from a seeded grammar. A failure prints its seed and a shrunk program. To repeat it:
//
//	go -C internal/testing/inttest test ./databases/joining -run Drawn/mariadb -seed 17 -programs 1
//
// The tag "long" draws 1,000 programs for each pool, and "make test-mysql" runs those on MySQL. With -v, the log has
// the share of refused programs for each construct.
//
// The tests use only released names, so a copy of this folder also runs in a checkout of a release.
package joining
