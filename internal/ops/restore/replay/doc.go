// Package replay sends consumers the kept messages that package reconcile cannot account for. It refuses a message that
// could take effect twice: check.go has those rules. A replay stores no progress, because the claims show it.
//
// [Run] is "sekali replay": it compares, checks, and sends in the order of sending.
//
// A recovery must also wait for handlers between messages. So it calls Run as a dry run, which returns one [Plan] for
// each consumer. It then takes the planned messages from a [Stream], and chooses when to send each.
package replay
