package sqldb

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	// SchemaVersion is the version of the schema that this release needs. It is the number of the storage format.
	SchemaVersion = 10
	// LastPartialVersion is the last version in which a service could lack parts that it did not use.
	LastPartialVersion = 8
	// BaseVersion is the first version that files create. It is also the oldest reader that sekali_schema records.
	BaseVersion = 2
)

// introduced lists the files that each version added after BaseVersion. In these names, "v3" is not the schema's
// version: each part once counted its own, and a released file keeps its name.
var introduced = map[int][]string{
	3: {
		"0007_v3_links", "0002_v3_content_print", "0003_v3_answer_metadata", "0005_v3_content_print",
		"0006_v3_queue_topology", "0001_sekali_order", "0006_v3_owner", "0007_v3_numbers",
	},
	4: {"0001_sekali_replay", "0001_sekali_responses", "0007_v4_history"},
	5: {"0001_sekali_queued", "0002_sekali_offsets", "0008_v5_notices", "0009_v5_crashes"},
	6: {
		"0008_v4_identities", "0003_v3_settled", "0004_v3_lanes", "0010_v6_origin", "0011_v6_broker_traits",
		"0012_v6_retired", "0013_v6_first_horizon",
	},
	7: {"0009_v5_changed", "0005_v4_holds", "0014_v7_purge_schedule", "0015_v7_topics", "0008_v4_environment"},
	8: {"0006_v5_turns", "0016_v8_releases", "0017_v8_backlogs", "0009_v5_topics"},
	9: {"0010_v6_action_ids", "0018_v9_action_ids"},
}

// versionInName finds the version of a file that is newer than those in introduced.
var versionInName = regexp.MustCompile(`^\d+_v(\d+)_`)

// versionOf returns the schema version that introduced a file.
func versionOf(name string) int {
	for version, names := range introduced {
		if slices.Contains(names, strings.TrimSuffix(name, ".sql")) {
			return version
		}
	}

	if m := versionInName.FindStringSubmatch(name); m != nil {
		version, _ := strconv.Atoi(m[1])
		return version
	}
	return BaseVersion
}
