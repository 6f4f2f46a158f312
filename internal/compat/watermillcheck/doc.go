// Package watermillcheck detects Watermill's own middleware and publishers where they would lose or double an effect, such as
// a Retry inside of a claim. It logs a warning once, or fails the run.
package watermillcheck
