package outboxrow

import (
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// WithheldReason is the stored reason of a row that was set aside for a recovery's comparison. Rows are selected by it,
// so it never changes.
const WithheldReason = "withheld+by+a+recovery%3A+a+consumer+may+have+this+event+under+another+ID"

// NeedsComparison reports whether a row is an event of repeated work that no relay has withheld yet.
func NeedsComparison(metadata string) bool {
	if !strings.Contains(metadata, wire.HeaderRepeated+"=") {
		return false
	}
	stored, _ := url.ParseQuery(metadata)

	return stored.Has(wire.HeaderRepeated) && stored.Has(wire.MetadataKeep) && Keepable(stored) && !stored.Has(WasWithheld)
}
