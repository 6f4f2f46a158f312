// Package sqlstore is what the inbox stores on database/sql share. store.go and session.go
// are what happens to one message: begin, claim, the handler's handle, proof and commit. A
// Dialect says what a database does in its own way. shortcuts.go, shortcut.go and kept.go save round trips, see ADR 8.
//
// A session commits only if the transaction that holds the claim is still the open one, and
// if no statement of the handler failed unnoticed.
package sqlstore
