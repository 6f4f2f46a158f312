//go:build long

package joining

const defaultPrograms = 1000
