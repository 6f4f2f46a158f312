package secret

import "strings"

// urls finds the user information and the query of each URL.
func (f *finder) urls() {
	end, logins := 0, false
	for i := f.scheme(0); i < len(f.text); {
		start := f.back(i, func(c byte) bool { return isAlnum(c) || c == '+' })
		host := f.skip(i+1, func(c byte) bool { return c == '/' || c == '\\' })
		if i >= end {
			end = max(host, f.trim(host, f.word(host)))
			if f.at(start-1) == '"' { // url.Error quotes a URL, which may have spaces and quotes
				if closing := f.closing(start - 1); f.at(f.skip(closing, isEscape)+1) == ':' {
					end = max(host, closing)
				}
			}
			if q := strings.IndexAny(f.text[host:end], "?#"); q >= 0 {
				if q += host; f.text[q] == '?' || strings.Contains(f.text[q:end], "=") {
					f.query(q+1, end)
				}
			}
		}
		next := f.scheme(host)
		logins = f.userinfo(strings.ToLower(f.text[start:i]), host, max(host, min(end, next))) || logins
		i = next
	}

	// url.Parse repeats the beginning of a password that has a / or a #.
	const port = `invalid port `
	if i := strings.Index(f.text, port); logins && i >= 0 {
		if quote := f.skip(i+len(port), isEscape); f.at(quote) == '"' {
			f.add(quote+2, f.closing(quote))
		}
	}
}

// scheme returns the position of the next "://", whose slashes JSON may have escaped.
func (f *finder) scheme(i int) int {
	for ; i < len(f.text); i++ {
		if f.text[i] == ':' {
			if slash := f.skip(i+1, isEscape); f.at(slash) == '/' && f.at(f.skip(slash+1, isEscape)) == '/' {
				break
			}
		}
	}
	return i
}

// userinfo finds the password in what follows a scheme. People forget to escape passwords, so it ends at the last @.
func (f *finder) userinfo(scheme string, from, to int) bool {
	rest := f.text[from:to]
	authority := rest
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		authority = rest[:i]
	}
	at, colon := strings.LastIndexByte(rest, '@'), strings.IndexByte(authority, ':')
	web := strings.Contains(scheme, "http") || scheme == "ws" || scheme == "wss"
	switch inside := strings.LastIndexByte(authority, '@'); {
	case inside >= 0 && (web || colon < 0 || colon >= inside-1): // the name may be a token
		f.add(from, from+inside)
	case colon < 0 || at < colon || rest[0] == '[':
		return false
	case web && strings.Trim(authority[colon+1:], `0123456789\`) == "": // a port, and an @ in the path
		return false
	default:
		f.add(from+colon+1, from+at)
	}
	return true
}

// parameters finds queries without a scheme, as in "GET /pay?sig=1", and what follows a space in a query.
func (f *finder) parameters() {
	inQuery := false
	for i := 0; i < len(f.text); i++ {
		name := i + 1
		switch c := f.text[i]; {
		case c == '?' && (isName(f.at(i-1)) || f.at(i-1) == '/'):
			if inQuery = true; f.isSharedQueue(i) {
				continue
			}
		case c == '&' && inQuery:
		case c == '\\' && inQuery && strings.HasPrefix(f.text[name:], ampersand):
			name += len(ampersand)
		default:
			continue
		}
		if equals := f.skip(name, isParameter); equals > name && f.at(equals) == '=' {
			end := f.word(equals)
			f.query(name, f.trim(name, end))
			i = end - 1
		}
	}
}

// isSharedQueue reports whether the ? at i is in a name such as ActiveMQ.DLQ?from=orders, and not behind a path.
func (f *finder) isSharedQueue(i int) bool {
	return strings.HasPrefix(f.text[i:], "?from=") && f.at(f.back(i, isName)-1) != '/'
}

// ampersand is how JSON writes one, after a backslash.
const ampersand = "u0026"

func isParameter(c byte) bool { return isName(c) || strings.IndexByte("[]%$;", c) >= 0 }

// query finds every value of a query: a name does not show whether its value is a secret.
func (f *finder) query(from, to int) {
	for from < to {
		end, next := from, to
		for ; end < to; end++ {
			if f.text[end] == '&' {
				next = end + 1
				break
			}
			if f.text[end] == '\\' && strings.HasPrefix(f.text[end+1:to], ampersand) {
				end, next = max(from, f.back(end, isEscape)), end+1+len(ampersand)
				break
			}
		}
		equals := f.skip(from, isParameter)
		switch {
		case equals >= end || f.text[equals] != '=':
			f.add(from, end)
		case equals-from >= 10 && strings.Trim(f.text[equals:end], "=") == "": // base64 with its padding
			f.add(from, end)
		default:
			f.add(equals+1, end)
		}
		from = next
	}
}

// logins finds passwords before an address that has no scheme: user:password@tcp(host)/db, user:password@host:3306
// and jdbc:oracle:thin:user/password@host.
func (f *finder) logins() {
	colon, slash, since := -1, -1, 0 // the first colon and slash of the last word that has a colon; words since then
	for i := 0; i < len(f.text); i++ {
		switch c := f.text[i]; {
		case c <= ' ':
			since++
		case c == ':' && (colon < 0 || since > 0) && isName(f.at(i-1)) && f.at(i+1) > ' ':
			colon, slash, since = i, -1, 0
		case c == '/' && slash < 0:
			slash = i
		case c == '@' && colon >= 0 && f.skip(colon+1, isEscape) != slash:
			end := f.skip(i+1, isName)
			mysql := f.at(end) == '(' || end == i+1 && f.at(end) == '/'
			switch {
			case since == 0 && slash > colon && strings.HasPrefix(f.text[colon:], ":oracle:"):
				f.add(slash+1, i)
			case mysql && since <= 3, since == 0 && (f.at(end) == '/' || f.at(end) == ':' && isDigit(f.at(end+1))):
				f.add(colon+1, i)
			}
		}
	}
}
