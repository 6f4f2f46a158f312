package cli

import "runtime/debug"

// version returns that of the release, or the module version that the go command recorded in the binary: a tag, or a
// pseudo-version that names the commit. A build without version control information has "(devel)".
func version(release string) string {
	if release != "" {
		return release
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}

	return "(devel)"
}
