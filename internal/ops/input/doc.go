// Package input reads the durations, times, IDs, names and files that operators type and save. What is ambiguous or too
// large is refused, with the fix in the error. A name or key is never changed: OddName warns of stray characters in it.
// An edit of stored text keeps the bytes that its operator has not touched, see KeepLineEnds and ParseEdited.
package input
