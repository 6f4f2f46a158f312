package trace

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// OmissionReason says what a search for a text has left out. Its text appears in JSON.
type OmissionReason string

// The reasons for omissions.
const (
	// OmittedOlder: the Tables have more than Count rows.
	OmittedOlder OmissionReason = "older"
	// OmittedLate: the time ran out before the end of the Tables.
	OmittedLate OmissionReason = "timeout"
	// OmittedFailed: the Tables could not be read.
	OmittedFailed OmissionReason = "error"
	// OmittedLarge: Count bodies were searched only at their beginning.
	OmittedLarge OmissionReason = "large"
	// OmittedEncoded: Count bodies may have the text in a form that cannot be searched.
	OmittedEncoded OmissionReason = "encoded"
	// OmittedWords and OmittedParts: Count further matches were found, and not kept.
	OmittedWords OmissionReason = "more"
	OmittedParts OmissionReason = "more-parts"

	// In the next four, Tables are consumers.

	// OmittedFirstParts: their keys have more than Count first parts, so the text may be the second part of others.
	OmittedFirstParts OmissionReason = "first-parts"
	// OmittedCollation: only a full search finds a part of their keys, see sqldb.KeyReader.
	OmittedCollation OmissionReason = "collation"
	// OmittedNoRanges: their store is no SQL database, and finds only whole keys.
	OmittedNoRanges OmissionReason = "whole-keys"
	// OmittedHistory: the history has only Count of their entries.
	OmittedHistory OmissionReason = "more-history"
	// OmittedLanes: the Tables are claims in a table of the user, which has no columns for lanes.
	OmittedLanes OmissionReason = "lanes"
	// OmittedCalls: the Tables have more than Count unfinished calls.
	OmittedCalls OmissionReason = "calls"
)

// Omission is a reason why a search for a text is partial. A search has at most one for each reason.
type Omission struct {
	Reason OmissionReason `json:"reason"`
	Tables []string       `json:"of,omitempty"`
	Count  int            `json:"count,omitempty"`
	// Error is the first error, with its secrets masked.
	Error string `json:"error,omitempty"`
}

func (o Omission) String() string {
	tables := strings.Join(o.Tables, ", ")
	switch o.Reason {
	case OmittedOlder:
		return fmt.Sprintf("the text was searched only in the newest %d of these: %s", o.Count, tables)
	case OmittedLate:
		return "the time ran out before the text was searched in all of these: " + tables
	case OmittedFailed:
		return fmt.Sprintf("the text could not be searched in these: %s (%s)", tables, o.Error)
	case OmittedLarge:
		return fmt.Sprintf("%s too large to be searched beyond the first %d KiB",
			o.counted("body is", "bodies are"), waiting.SearchedBody>>10)
	case OmittedEncoded:
		return o.counted("body is", "bodies are") +
			" binary, encrypted or partly in Base64, and may have the text in a form that cannot be searched"
	case OmittedFirstParts:
		return fmt.Sprintf("the keys of %s have more than %d different first parts. All keys that begin with the text were "+
			"searched, but not all that have it in second place", tables, o.Count)
	case OmittedCollation:
		return fmt.Sprintf(`the keys of %s were not searched for the text, because their column message_key lacks COLLATE "C"`, tables)
	case OmittedNoRanges:
		return fmt.Sprintf("the keys of %s were not searched for the text, because their store finds only whole keys", tables)
	case OmittedHistory:
		return fmt.Sprintf("the history has only %d entries for each of these: %s", o.Count, tables)
	case OmittedLanes:
		return "the lanes of " + tables + " are not stored, because their table lacks the columns sekali_lane and sekali_type: " +
			"see " + advice.Manual + "guides/adopting.md"
	case OmittedCalls:
		return fmt.Sprintf("the text was searched only in the oldest %d of these: %s", o.Count, tables)
	case OmittedWords:
		return o.counted("older match is", "older matches are") + " not shown"
	default:
		return o.counted("older match inside a longer word is", "older matches inside longer words are") + " not shown"
	}
}

func (o Omission) counted(one, several string) string {
	if o.Count == 1 {
		return "1 " + one
	}

	return fmt.Sprint(o.Count, " ", several)
}

func (o Omission) endsWithFullSearch() bool {
	return slices.Contains([]OmissionReason{
		OmittedOlder, OmittedWords, OmittedParts, OmittedFirstParts, OmittedCollation, OmittedHistory, OmittedCalls,
	}, o.Reason)
}

// omit returns the omission with a reason, and adds the name of a table to it unless that is empty.
func (s *textSearch) omit(reason OmissionReason, table string) *Omission {
	at := slices.IndexFunc(s.Omissions, func(o Omission) bool { return o.Reason == reason })
	if at < 0 {
		at = len(s.Omissions)
		s.Omissions = append(s.Omissions, Omission{Reason: reason})
	}

	o := &s.Omissions[at]
	if table != "" {
		o.Tables = append(o.Tables, table)
	}

	return o
}

// omitAfter records that an error has ended the search of a table.
func (s *textSearch) omitAfter(ctx context.Context, t searchedTable, err error) {
	if ctx.Err() != nil {
		s.omit(OmittedLate, t.name())
		return
	}

	if o := s.omit(OmittedFailed, t.name()); o.Error == "" {
		o.Error = secret.Mask(err.Error())
	}
}
