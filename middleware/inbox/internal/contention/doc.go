// Package contention deals with runs that use the same rows at the same time.
//
// Below SERIALIZABLE, such runs can lose updates without any error. A [Watch] finds that hazard in their statements,
// before they ever collide. At SERIALIZABLE, the database rolls one of them back instead. A [Gate] keeps that cheap: it
// lets fewer runs begin while they conflict. ADR 26 has the reasons.
package contention
