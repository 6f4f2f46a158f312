// Package idletest counts the round trips of an idle service to its database, and checks that it still notices work.
package idletest
