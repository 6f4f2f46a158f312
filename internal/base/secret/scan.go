package secret

import (
	"math/bits"
	"strings"
)

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isAlnum(c byte) bool  { return isLetter(c) || isDigit(c) }
func isName(c byte) bool   { return isAlnum(c) || c == '_' || c == '-' || c == '.' }
func isBlank(c byte) bool  { return c == ' ' || c == '\t' }
func isEscape(c byte) bool { return c == '\\' }

// at returns a byte of the text, or 0 outside of it.
func (f *finder) at(i int) byte {
	if i < 0 || i >= len(f.text) {
		return 0
	}
	return f.text[i]
}

// skip returns where the bytes of a class end that begin at i.
func (f *finder) skip(i int, class func(byte) bool) int {
	for i < len(f.text) && class(f.text[i]) {
		i++
	}
	return i
}

// back returns where the bytes of a class begin that end at i.
func (f *finder) back(i int, class func(byte) bool) int {
	for i > 0 && class(f.text[i-1]) {
		i--
	}
	return i
}

// depth says in how many strings the quote at i is: 0 for ", 1 for \" and 2 for \\\".
func (f *finder) depth(i int) int { return bits.TrailingZeros(^uint(i - f.back(i, isEscape))) }

// closing returns where the string ends whose quote is at i. One that was cut ends with the text.
func (f *finder) closing(i int) int {
	quote, depth := f.text[i], f.depth(i)
	for i++; i < len(f.text); i++ {
		switch {
		case f.text[i] != quote:
		case quote == '"' && f.depth(i) <= depth:
			return i - (1<<f.depth(i) - 1)
		case quote == '\'' && f.at(i+1) == '\'': // doubled, as in SQL
			i++
		case quote == '\'' && f.at(i-1) != '\\' && !isAlnum(f.at(i+1)):
			return i
		}
	}
	return len(f.text)
}

// word returns where the unquoted value ends that begins at i: at white space, or with the string that it is in.
func (f *finder) word(i int) int {
	for ; i < len(f.text); i++ {
		next := f.skip(i, isEscape)
		c := f.at(next)
		switch {
		case next > i && c == ' ':
		case c <= ' ', next > i && c == 'r' && f.at(f.skip(next+1, isEscape)) == 'n' && f.at(next+1) == '\\':
			return i
		case c == '"' && !isAlnum(f.at(next+1)) && f.at(next+1) != '/':
			return i
		case c == '"' && f.at(i-1) == '=':
			next = f.skip(f.closing(next), isEscape)
		}
		i = next
	}
	return len(f.text)
}

// trim leaves out the punctuation at the end of a value, which belongs to the sentence around it.
func (f *finder) trim(from, to int) int {
	return from + len(strings.TrimRight(f.text[from:to], ".,:;)]}>'`"))
}
