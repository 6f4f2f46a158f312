package offsets

import (
	"database/sql"
	"encoding/json"
	"strings"
)

const settledColumn = "settled"

// storedSettled is the value of settledColumn.
type storedSettled struct {
	// Version and Next repeat the row. An older release changes a row without knowing the column, perhaps to accept
	// another log, and so makes the value void.
	Version int64 `json:"version"`
	Next    int64 `json:"next"`

	Until  int64 `json:"until"`
	Epoch  int32 `json:"epoch"`
	Millis int64 `json:"millis"`
	// Open has the distance of each offset from the previous one. The first counts from Next.
	Open []int64           `json:"open,omitempty"`
	Keys map[KeyHash]int64 `json:"keys,omitempty"`
}

// formatSettled returns the column for a row with this version and position.
func formatSettled(s *Settled, version, next int64) sql.NullString {
	if s == nil || s.Until <= next {
		return sql.NullString{}
	}

	stored := storedSettled{
		Version: version, Next: next, Until: s.Until, Epoch: s.Newest.Epoch, Millis: s.Newest.Millis, Keys: s.Keys,
	}
	previous := next
	for _, offset := range s.Open {
		if offset >= next {
			stored.Open = append(stored.Open, offset-previous)
			previous = offset
		}
	}
	text, err := json.Marshal(stored)

	return sql.NullString{String: string(text), Valid: err == nil}
}

// parseSettled returns nil unless the text was written for this version and position. It also returns nil for a text that
// it does not fully understand, because an unknown field could name further unfinished records.
func parseSettled(text string, version, next int64) *Settled {
	var stored storedSettled
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	if decoder.Decode(&stored) != nil || stored.Version != version || stored.Next != next {
		return nil
	}

	s := &Settled{Until: stored.Until, Keys: stored.Keys, Newest: Stamp{Epoch: stored.Epoch, Millis: stored.Millis}}
	offset := next
	for _, distance := range stored.Open {
		if distance < 0 || distance >= s.Until-offset {
			return nil
		}
		offset += distance
		s.Open = append(s.Open, offset)
	}

	return s
}
