//go:build long

package jointest

const defaultPrograms = 10_000
