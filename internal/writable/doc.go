// Package writable finds out whether our tables accept our rows. It reads the database's catalog, so it changes
// nothing, and works for users that may only read.
package writable
