package service

import "testing"

// PretendOtherBuild gives the services that start from now on another build than the earlier ones.
func PretendOtherBuild(t *testing.T) {
	own := buildDigest
	buildDigest = func() string { return "other" }
	t.Cleanup(func() { buildDigest = own })
}
