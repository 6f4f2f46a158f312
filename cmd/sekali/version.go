package main

import "runtime/debug"

// version returns the module version that the go command recorded in the binary: a tag, or a pseudo-version that
// names the commit. A build without version control information has "(devel)".
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}

	return "(devel)"
}
