package endpoint

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// response is what a handler has answered. It has the handler's edits of the header instead of the header itself, so
// that a replay keeps what outer middleware sets for each request, such as a request ID or CORS headers.
type response struct {
	status int
	edits  edits
	body   []byte // not nil, which would be stored as NULL
}

func (r *response) send(w http.ResponseWriter) {
	for _, e := range r.edits {
		switch h := w.Header(); e.op {
		case opAdd:
			h[e.name] = append(slices.Clip(h[e.name]), e.value)
		case opClear:
			h[e.name] = nil
		case opDelete:
			delete(h, e.name)
		case opClearTrailer:
			if strings.HasPrefix(e.name, http.TrailerPrefix) {
				h[e.name] = nil // or net/http sets Content-Length, after which HTTP/1.1 has no trailers
			}
		}
	}

	w.WriteHeader(r.status)
	if len(r.body) > 0 {
		_, _ = w.Write(r.body) // a client that misses it retries
	}

	for _, e := range r.edits {
		switch h := w.Header(); e.op {
		case opClearTrailer:
			h[e.name] = nil
		case opAddTrailer:
			h[e.name] = append(h[e.name], e.value)
		}
	}
}

// edit is one change of the header map.
type edit struct {
	op          byte
	name, value string
}

// These values are stored.
const (
	opAdd          = '+'
	opClear        = '0' // a name without values keeps net/http from adding that header
	opDelete       = '-'
	opAddTrailer   = 't'
	opClearTrailer = 'T'
)

type edits []edit

// headerEdits returns the edits that turn before into after.
func headerEdits(before, after http.Header) (all edits) {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, ok := after[name]; !ok {
			all = append(all, edit{op: opDelete, name: name})
		}
	}

	for _, name := range slices.Sorted(maps.Keys(after)) {
		values := after[name]
		old, existed := before[name]
		if existed && len(values) >= len(old) && slices.Equal(values[:len(old)], old) {
			values = values[len(old):]
		} else if existed || len(values) == 0 || name != "Vary" { // to which outer middleware may add in a replay
			all = append(all, edit{op: opClear, name: name})
		}

		for _, value := range values {
			all = append(all, edit{opAdd, name, value})
		}
	}

	return all
}

// trailerEdits returns the trailers in final. sent is the header when the status was written.
func trailerEdits(sent, final http.Header) (all edits) {
	declared := map[string]bool{}
	for name := range strings.SplitSeq(strings.Join(sent["Trailer"], ","), ",") {
		declared[http.CanonicalHeaderKey(strings.TrimSpace(name))] = true
	}

	for _, name := range slices.Sorted(maps.Keys(final)) {
		if declared[name] || strings.HasPrefix(name, http.TrailerPrefix) {
			all = append(all, edit{op: opClearTrailer, name: name})
			for _, value := range final[name] {
				all = append(all, edit{opAddTrailer, name, value})
			}
		}
	}

	return all
}

// value returns the last value that the handler gave a header or trailer, or "".
func (all edits) value(name string) string {
	for _, e := range slices.Backward(all) {
		if e.value != "" && strings.EqualFold(strings.TrimPrefix(e.name, http.TrailerPrefix), name) {
			return strings.TrimSpace(e.value)
		}
	}

	return ""
}

func (all edits) size() (n int64) {
	for _, e := range all {
		n += int64(len(e.name) + len(e.value))
	}

	return n
}

// encode returns the stored form: one line for each edit. Cookies are credentials, and are left out.
func (all edits) encode() []byte {
	text := []byte{}
	for _, e := range all {
		if !strings.EqualFold(strings.TrimPrefix(e.name, http.TrailerPrefix), "Set-Cookie") {
			text = fmt.Appendf(text, "%c%s=%s\n", e.op, url.QueryEscape(e.name), url.QueryEscape(e.value))
		}
	}

	return text
}

func decodeEdits(text []byte) (all edits, err error) {
	for line := range strings.Lines(string(text)) {
		e := edit{op: line[0]}
		e.name, e.value, _ = strings.Cut(strings.TrimSuffix(line[1:], "\n"), "=")
		if e.name, err = url.QueryUnescape(e.name); err == nil {
			e.value, err = url.QueryUnescape(e.value)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}

	return all, nil
}
