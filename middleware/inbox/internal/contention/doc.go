// Package contention deals with runs that use the same rows at the same time.
//
// After a deadlock or a serialization failure, the database rolls one of them back. A [Gate] keeps that cheap: it lets
// fewer runs begin while they conflict. ADR 26 has the reasons.
package contention
