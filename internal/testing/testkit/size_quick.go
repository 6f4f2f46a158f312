//go:build !long

package testkit

const isLong = false
