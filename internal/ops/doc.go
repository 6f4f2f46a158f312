// Package ops has the rules for operators: what is a problem, what is known about a message, whether a redrive may
// begin, what to do next, and what erase deletes. It returns data, which the CLI and the web console render.
//
// What cannot be checked is an [Unknown], never healthy. The package links no SQL driver and no AMQP client.
package ops
