//go:build long

package producers

// Java needs 300 MB of packages, and Node takes packages from its own registry.
func init() { long = true }
