package testkit

import (
	"hash/crc32"
	"maps"
	"slices"
	"testing"
)

// FullOnly skips the test under -short, which leaves it out of continuous integration. It is for a costly test whose
// feature has a cheaper test, too.
func FullOnly(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip(`runs without -short, as in "make test-full"`)
	}
}

// Sample returns the stores or brokers for a test of shared logic: all, or one under -short. The test's name chooses it,
// so a failure can be repeated, and the tests of a package together still reach each of them.
func Sample[T any](t testing.TB, all ...T) []T {
	if !testing.Short() {
		return all
	}

	one := int(crc32.ChecksumIEEE([]byte(t.Name()))>>1) % len(all)
	return all[one : one+1]
}

// SampleMap is [Sample] for the entries of a map.
func SampleMap[V any](t testing.TB, all map[string]V) map[string]V {
	some := map[string]V{}
	for _, name := range Sample(t, slices.Sorted(maps.Keys(all))...) {
		some[name] = all[name]
	}
	return some
}
