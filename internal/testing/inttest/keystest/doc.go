// Package keystest sends one event in the forms of many producers, to every store, and across an upgrade.
package keystest
