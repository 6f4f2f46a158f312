package identity

import (
	"encoding/binary"
	"math/bits"
	"strings"
)

// Valid is json.Valid, which calls a func for each byte and so takes several times as long.
func Valid(text []byte) bool {
	end, ok := checkValue(text, skipSpace(text, 0), MaxDepth)
	return ok && skipSpace(text, end) == len(text)
}

// at returns 0 beyond the end, which JSON allows nowhere.
func at(text []byte, i int) byte {
	if uint(i) < uint(len(text)) { // one comparison in place of two
		return text[i]
	}
	return 0
}

// skipSpace skips white space.
func skipSpace(text []byte, i int) int {
	for ; i < len(text); i++ {
		if c := text[i]; c > ' ' || c != ' ' && c != '\n' && c != '\r' && c != '\t' {
			break
		}
	}
	return i
}

// plainEnd returns the index of the next quote, backslash or control character, or the length. It tests eight bytes at
// once: a subtraction sets the top bit of the first ASCII byte that is too small.
func plainEnd(text []byte, i int) int {
	const each = 0x0101010101010101
	for ; i+8 <= len(text); i += 8 {
		x := binary.LittleEndian.Uint64(text[i:])
		below := (x - each*' ') | ((x ^ each*'"') - each) | ((x ^ each*'\\') - each)
		if found := below &^ x & (each * 0x80); found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}

	for i < len(text) && text[i] >= ' ' && text[i] != '"' && text[i] != '\\' {
		i++
	}
	return i
}

func digitsEnd(text []byte, i int) int {
	for at(text, i)-'0' <= 9 {
		i++
	}
	return i
}

// checkValue returns the end of the value at i, which may have so many levels.
func checkValue(text []byte, i, levels int) (end int, ok bool) {
	switch at(text, i) {
	case '"':
		return checkString(text, i)
	case '{':
		return checkList(text, i, levels-1, '}')
	case '[':
		return checkList(text, i, levels-1, ']')
	case 't', 'n':
		return i + 4, has(text[i:], "true") || has(text[i:], "null")
	case 'f':
		return i + 5, has(text[i:], "false")
	}
	return checkNumber(text, i)
}

// checkList reads an object or an array.
func checkList(text []byte, i, levels int, bracket byte) (end int, ok bool) {
	if i = skipSpace(text, i+1); levels < 0 || at(text, i) == bracket {
		return i + 1, levels >= 0
	}

	for ; ; i = skipSpace(text, i+1) {
		if bracket == '}' {
			i, ok = checkString(text, i)
			if i = skipSpace(text, i); !ok || at(text, i) != ':' {
				return i, false
			}
			i = skipSpace(text, i+1)
		}

		i, ok = checkValue(text, i, levels)
		if i = skipSpace(text, i); !ok || at(text, i) != ',' {
			return i + 1, ok && at(text, i) == bracket
		}
	}
}

func checkString(text []byte, i int) (end int, ok bool) {
	if at(text, i) != '"' {
		return i, false
	}

	for i = plainEnd(text, i+1); at(text, i) == '\\'; i = plainEnd(text, i+2) { // the digits of \u are plain
		if r, _ := codeUnit(text[i:]); r < 0 && strings.IndexByte(escapes, at(text, i+1)) < 0 {
			return i, false
		}
	}
	return i + 1, at(text, i) == '"'
}

func checkNumber(text []byte, i int) (end int, ok bool) {
	if at(text, i) == '-' {
		i++
	}
	end = digitsEnd(text, i)
	ok = end == i+1 || end > i && text[i] != '0'

	if at(text, end) == '.' {
		i, end = end+1, digitsEnd(text, end+1)
		ok = ok && end > i
	}
	if c := at(text, end); c == 'e' || c == 'E' {
		if i = end + 1; at(text, i) == '+' || at(text, i) == '-' {
			i++
		}
		end = digitsEnd(text, i)
		ok = ok && end > i
	}
	return end, ok
}
