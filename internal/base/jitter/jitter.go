// Package jitter draws the random part of a wait, so that instances that failed together do not retry together.
package jitter

import (
	"crypto/rand"
	"encoding/binary"
	"time"
)

// Below returns a random duration in [0, limit), or 0 if limit is not positive.
//
// It reads crypto/rand because a test can replace that source. The global source of math/rand/v2 cannot be seeded.
func Below(limit time.Duration) time.Duration {
	if limit <= 0 {
		return 0
	}

	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails

	return time.Duration(binary.LittleEndian.Uint64(random[:])>>1) % limit
}
