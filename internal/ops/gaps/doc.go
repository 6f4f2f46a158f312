// Package gaps has the rules of "sekali order release": [Release] gives up the numbers that ordered groups will never
// get. It first looks for each missing message in outboxes, kept messages, the broker and dead letters.
package gaps
