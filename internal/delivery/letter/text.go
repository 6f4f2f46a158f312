package letter

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Text returns the text form of a header value: decimals in plain notation, other values
// as keys read them, see inbox.HeaderText. ok is false for nil, arrays and tables.
func Text(v any) (text string, ok bool) {
	if d, ok := v.(inbound.Decimal); ok {
		return d.String(), true
	}
	return inbox.HeaderText(v)
}

// Int reads an integer header of any size.
func Int(v any) (int64, bool) {
	switch v := v.(type) {
	case int64:
		return v, true
	case int32:
		return int64(v), true
	case int16:
		return int64(v), true
	case int8:
		return int64(v), true
	case uint8:
		return int64(v), true
	case uint16:
		return int64(v), true
	case uint32:
		return int64(v), true
	case int:
		return int64(v), true
	}
	return 0, false
}

// Printable replaces control characters, so that a header or a key cannot hide or reorder text, or
// change a terminal.
func Printable(s string) string {
	if strings.IndexFunc(s, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }) < 0 {
		return s
	}
	quoted := strconv.Quote(s)
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}
