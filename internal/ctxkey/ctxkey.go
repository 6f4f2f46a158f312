// Package ctxkey has the context keys by which our packages pass things to each other, and their typed accessors.
// Users and stores do not need them. Keys that a store needs are in package driver.
package ctxkey
