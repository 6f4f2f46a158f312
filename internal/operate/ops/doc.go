// Package ops has the rules for operators: what is a problem, what is known about a message, whether a redrive may
// begin, what to do next, and what erase deletes. It returns data, which the CLI and the web console render.
//
// The files input_*.go read durations, times and files as operators type and save them. What is ambiguous or too large
// is refused, with the fix in the error.
//
// What cannot be checked is an [Unknown], never healthy. The package links no SQL driver and no AMQP client.
package ops
