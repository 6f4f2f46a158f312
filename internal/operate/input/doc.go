// Package input reads durations, times, IDs, names and files as operators type and save them. What is ambiguous or too
// large is refused, with the fix in the error. A name or key is never changed: OddName says what is unusual in it.
// An edit of stored text keeps the bytes that its operator has not touched, see KeepLineEnds and ParseEdited.
package input
