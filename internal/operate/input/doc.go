// Package input reads durations, times and files as operators type and save them. What is ambiguous or too large is
// refused, with the fix in the error.
package input
