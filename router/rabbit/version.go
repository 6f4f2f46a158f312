package rabbit

import (
	"strconv"
	"strings"
)

// version of a broker. It is zero if the broker does not tell.
type version struct{ major, minor int }

// versionOf reads a text such as "4.3.6".
func versionOf(value any) version {
	text, _ := value.(string)
	major, rest, _ := strings.Cut(text, ".")
	minor, _, _ := strings.Cut(rest, ".")

	var v version
	v.major, _ = strconv.Atoi(major)
	v.minor, _ = strconv.Atoi(minor)
	return v
}

// majorOf reads 4 from "4.3.6".
func majorOf(value any) int { return versionOf(value).major }

func (v version) atLeast(major, minor int) bool {
	return v.major > major || v.major == major && v.minor >= minor
}

// keepsCounts reports whether a message keeps its delivery count when it becomes a dead letter.
func (v version) keepsCounts() bool { return v.atLeast(4, 3) }

// ranksAbsentPriority reports whether a quorum queue delivers a message without a priority before one with the priority 0.
func (v version) ranksAbsentPriority() bool { return v.atLeast(4, 3) }

// hasDelayedRetry reports whether a quorum queue can hold a returned message back.
func (v version) hasDelayedRetry() bool { return v.atLeast(4, 3) }
