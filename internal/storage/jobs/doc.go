// Package jobs runs the work that a service does beside its handlers, such as purges.
//
// kinds.go lists each kind of [Job] with its interval. A job only says what one step does. This package repeats the step,
// shows lasting failures to operators, and ends the job. A [Runner] has the jobs of one owner, and stops them together, so
// that their waits do not add up. A [Shutdown] is the deadline that all runners and steps of one stop share.
package jobs
