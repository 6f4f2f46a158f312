// Package collect has the rules for moving dead letters from their queues into a table.
package collect
