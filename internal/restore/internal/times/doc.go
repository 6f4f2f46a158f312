// Package times compares and prints the times of a recovery.
package times
