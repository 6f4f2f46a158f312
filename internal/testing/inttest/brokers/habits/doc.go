// Package habits compares a converted Watermill application with plain Watermill. Each habit runs on message.NewRouter
// and on App.NewRouter, on real Pub/Subs. The tests need the tag long. habits.md lists the results.
package habits
