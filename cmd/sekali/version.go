package main

import "runtime/debug"

// release is set by the linker, see .goreleaser.yaml.
var release string

// version returns that of the release, or the module version that the go command recorded in the binary: a tag, or a
// pseudo-version that names the commit. A build without version control information has "(devel)".
func version() string {
	if release != "" {
		return release
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}

	return "(devel)"
}
