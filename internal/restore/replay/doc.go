// Package replay sends consumers the kept messages that they lack.
package replay
