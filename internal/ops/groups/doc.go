// Package groups finds the ordered groups that wait for a number and where the missing messages are, and advances a
// producer's counters. Package restore releases groups in bulk, because that needs the sent messages.
package groups
