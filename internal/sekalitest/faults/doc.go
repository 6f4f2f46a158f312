// Package faults is the fault injection behind packages sekalitest and servicetest.
//
// A [Place] is a database whose requests pass a wire, which can cut, refuse or hold each of them. A bench plays stories
// on a subject, and compares the tables with those of an undisturbed run. The subject is one handler for [Once], and one
// delivery to a whole service for an [App].
package faults
