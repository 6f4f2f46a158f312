//go:build !long

package joining

const defaultPrograms = 60
