// Package blackbox tests package sqldb from outside, on real databases. Beside its internal tests, these tests would
// make Go compile the inbox and its stores a second time.
package blackbox
