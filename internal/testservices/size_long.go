//go:build long

package testservices

const isLong = true
