// Package watermillcheck detects Watermill's own middleware, subscribers and publishers where they would lose, reorder or
// double an effect, such as a Retry inside of a claim.
//
// A known loss is a refusal that names its fix, unless the application has accepted that [Loss]. A check that cannot
// tell gives a [Warning].
package watermillcheck
