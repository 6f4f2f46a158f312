// Package environment keeps a copy of a database from repeating the work of its original.
//
// A dump or a snapshot has the original's unsent events, timers and retries. A service on the copy would run them, with
// their payments and emails. So each process compares where it runs with a record in the database (record.go). On a copy, it
// notes the highest ID of each table that has waiting work (withheld.go). The relay and the consumers then leave the rows up
// to these IDs alone (watch.go), until an operator decides (decide.go). The rows keep their tables and IDs, so a handler can
// still cancel a withheld timer, and new messages wait behind a withheld retry as they do behind any other. Until the
// decision, operators cannot send failed work again either (failed.go).
//
// A database can also be replaced under a running process. So each statement that takes waiting work checks that the
// record is still the same (guard.go). If it is not, the process waits for the end of the restore (settle.go), and compares
// the new database with the one that it has seen before (view.go).
//
// The record cannot tell every copy from its original. So a database can also have a mark with a name such as
// "production", which refuses the services of other environments (mark.go, change.go).
//
// Both are in sekali_outbox_relay, the mark in row 0 and the record in row -1. Every service writes that table already, so
// they need no further privilege. Unless a function says otherwise, its db is the outbox's.
package environment
