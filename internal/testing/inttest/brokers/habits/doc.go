// Package habits compares a converted Watermill application with plain Watermill. Each habit runs without Sekali and
// with middleware.Attach, on real Pub/Subs. The tests need the tag long. habits.md lists the results.
package habits
