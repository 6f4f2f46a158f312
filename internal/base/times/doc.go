// Package times compares and prints times for the operators' tools.
package times
