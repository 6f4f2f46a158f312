//go:build !long

package jointest

const defaultPrograms = 60
