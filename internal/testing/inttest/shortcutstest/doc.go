// Package shortcutstest tests the transactions that are begun and ended by text, and their prepared statements: see ADR 8.
package shortcutstest
