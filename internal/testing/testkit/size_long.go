//go:build long

package testkit

const isLong = true
