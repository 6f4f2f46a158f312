// Package health reads the state of a whole system, and decides what is a problem. The status of the CLI, the web
// console and the metrics all show its result.
package health
