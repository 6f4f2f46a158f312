// Package names tells a mistyped filter from an empty result. When a search has found nothing, it compares the names
// that the operator has typed with those that the system knows, and says what to type instead.
//
// It never replaces a name: a search for a guessed one could change the wrong messages.
package names
