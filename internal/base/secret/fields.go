package secret

import "strings"

// fields finds the values of credentials by their names: in connection strings, header dumps, JSON, and what fmt
// prints for maps and structs.
func (f *finder) fields() {
	bracket := strings.IndexAny(f.text, "[{")
	for i := 0; i < len(f.text); i++ {
		sign := f.text[i]
		if sign != ':' && sign != '=' {
			continue
		}
		end := f.back(i, isBlank)
		quoted := f.at(end-1) == '"' || f.at(end-1) == '\''
		if quoted {
			end = f.back(end-1, isEscape)
		}
		start := f.back(end, isName)
		name := f.text[start:end]
		if !Header(name) {
			continue
		}

		from := f.skip(i+1, isBlank)
		if inside, to, ok := f.enclosed(from); ok {
			f.add(inside, to)
			i = max(i, to-1)
			continue
		}
		member := from == i+1 && 0 <= bracket && bracket < start && strings.IndexByte(" [{", f.at(start-1)) >= 0 // as fmt prints it
		if f.isPlaceholder(from) || sign == ':' && (quoted || !member && !f.isDump(start, end, from)) {
			continue
		}
		to := f.unquoted(name, from)
		if sign == '=' && f.at(f.back(start, isBlank)-1) == ';' { // JDBC and ADO.NET allow spaces
			if n := strings.IndexAny(f.text[from:], ";\n\""); n >= 0 && f.text[from+n] == ';' {
				to = max(to, from+n)
			}
		}
		f.add(from, f.trim(from, to))
		i = max(i, to-1)
	}
}

// enclosed returns what is inside the quotes or brackets that begin at i.
func (f *finder) enclosed(i int) (from, to int, ok bool) {
	if strings.HasPrefix(f.text[i:], "[]string{") {
		i += len("[]string")
	}
	i = f.skip(i, isEscape)
	open := f.at(i)
	if open == '"' || open == '\'' {
		return i + 1, f.closing(i), true
	}
	if open != '[' && open != '{' {
		return 0, 0, false
	}
	depth := 0
	for to = i; to < len(f.text); to++ {
		switch f.text[to] {
		case open:
			depth++
		case open + 2: // ] or }
			if depth--; depth <= 0 && !isAlnum(f.at(to+1)) && (open == '[' || f.at(to+1) != '}' || !isAlnum(f.at(to+2))) {
				return i + 1, to, true
			}
		}
	}
	return i + 1, to, true
}

// unquoted returns where a value ends. It has several words in "Basic x" and in "a=1; b=2".
func (f *finder) unquoted(name string, from int) int {
	to := f.word(from)
	first := f.text[from:to]
	scheme := isScheme(first) || strings.HasSuffix(strings.ToLower(name), "authorization") &&
		first != Masked && len(first) <= 20 && f.trim(from, to) == to
	for f.at(to) == ' ' {
		next := f.word(to + 1)
		listed := (f.at(to-1) == ';' || f.at(to-1) == ',') && f.at(f.skip(to+1, isName)) == '='
		if !scheme && !listed {
			break
		}
		to, scheme = next, false
	}
	return to
}

// isPlaceholder reports whether the ? or $1 of an SQL statement is at i.
func (f *finder) isPlaceholder(i int) bool {
	end := f.skip(i+1, isDigit)
	return (f.at(i) == '?' || f.at(i) == '$') && end-i <= 3 && strings.IndexByte(" ,)\n\"\x00", f.at(end)) >= 0
}

// isDump tells a header, "Cookie: a=1", from a wrapped error, "refresh token: timeout", and from a key, "token:17".
func (f *finder) isDump(start, end, value int) bool {
	head := finder{text: f.text[value:min(value+64, len(f.text))]} // a whole word could be read again for each name in it
	name, first := strings.ToLower(f.text[start:end]), head.text[:head.word(0)]
	before := strings.TrimRight(f.text[:start], `\`) // the n of an escaped CRLF is read as part of the name
	line := strings.HasSuffix(before, "\r\n") || strings.HasSuffix(before, `\r`)
	standard := strings.HasSuffix(name, "authorization") || strings.HasSuffix(name, "cookie")
	return line || standard && name != f.text[start:end] || strings.HasPrefix(name, "x-") || strings.HasSuffix(name, "-key") ||
		name == "set-cookie" || name == "proxy-authorization" || isScheme(first) ||
		isToken(first) && (isBlank(f.at(value-1)) || standard)
}

func isScheme(word string) bool {
	return strings.EqualFold(word, "Bearer") || strings.EqualFold(word, "Basic")
}

// isToken reports whether a word looks generated, and not like the beginning of an error.
func isToken(word string) bool {
	if word == "" || !isAlnum(word[0]) || strings.HasSuffix(word, ":") {
		return false
	}
	digits := strings.ContainsAny(word, "0123456789")
	mixed := word[1:] != strings.ToLower(word[1:]) && word != strings.ToUpper(word)
	return strings.Contains(word, "=") || len(word) >= 20 || len(word) >= 6 && (digits || mixed)
}

// tokens finds "Bearer x" and "Basic x" without the name of their header.
func (f *finder) tokens() {
	for i := 0; i < len(f.text); i++ {
		if f.text[i] == ' ' && isScheme(f.text[f.back(i, isLetter):i]) {
			if to := f.trim(i+1, f.word(i+1)); isToken(f.text[i+1 : to]) {
				f.add(i+1, to)
			}
		}
	}
}
