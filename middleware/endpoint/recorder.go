package endpoint

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// recorder is the ResponseWriter of one run of a handler. It has neither Hijack nor Unwrap, because nothing may reach the
// client before the commit.
type recorder struct {
	client *http.ResponseController
	outer  http.Header // as outer middleware left it
	header http.Header
	limit  int64

	framework bool // see insideFramework

	mu     sync.Mutex  // the handler may leave a goroutine behind
	sent   http.Header // at WriteHeader
	status int
	body   []byte
	err    error // why the response must not be committed
	done   bool

	onWrite func() // see result; it may be nil
}

var errHandlerReturned = errors.New("write the response: the handler has returned")

func newRecorder(w http.ResponseWriter, limit int64) *recorder {
	return &recorder{
		client: http.NewResponseController(w), outer: w.Header(), header: w.Header().Clone(), limit: limit, body: []byte{},
		framework: insideFramework(w),
	}
}

// Header implements http.ResponseWriter.
func (r *recorder) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter. It drops informational responses.
func (r *recorder) WriteHeader(status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writeHeader(status)
}

func (r *recorder) writeHeader(status int) {
	switch {
	case r.onWrite != nil:
		r.onWrite()
	case r.status != 0:
	case status < 100 || status > 999: // net/http would panic after the commit, and at each replay
		panic(fmt.Sprintf("invalid WriteHeader code %d", status))
	case status == http.StatusSwitchingProtocols:
		r.err = errors.New("the handler switched protocols, which cannot be replayed: serve it without this middleware")
	case status >= http.StatusOK:
		r.status, r.sent = status, r.header.Clone()
	}
}

// Write implements http.ResponseWriter.
func (r *recorder) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writeHeader(http.StatusOK)

	switch {
	case r.done:
		return 0, errHandlerReturned
	case r.status == http.StatusNoContent || r.status == http.StatusNotModified:
		return 0, http.ErrBodyNotAllowed
	case !r.fits(int64(len(p))):
		return 0, r.err
	}

	r.body = append(r.body, p...)
	return len(p), nil
}

// fits reports whether the response can have n more bytes. If not, it has failed.
func (r *recorder) fits(n int64) bool {
	if r.err == nil && int64(len(r.body))+n > r.limit {
		r.err = fmt.Errorf("the response exceeds %d bytes: raise Config.MaxResponse, or return a link to the content", r.limit)
	}

	return r.err == nil
}

// Flush implements http.Flusher. It only ends the header.
func (r *recorder) Flush() { r.WriteHeader(http.StatusOK) }

// SetReadDeadline is for http.ResponseController.
func (r *recorder) SetReadDeadline(t time.Time) error { return r.client.SetReadDeadline(t) }

// SetWriteDeadline is for http.ResponseController.
func (r *recorder) SetWriteDeadline(t time.Time) error { return r.client.SetWriteDeadline(t) }

// EnableFullDuplex is for http.ResponseController. The body is in memory, so it can be read at any time.
func (r *recorder) EnableFullDuplex() error { return nil }

// result ends the recording. late is called if the handler wrote nothing, and something is written afterwards.
func (r *recorder) result(late func()) (*response, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.done = true
	if r.status == 0 && r.framework {
		return nil, cmp.Or(r.err, errNoResponse)
	}
	if r.status == 0 {
		r.writeHeader(http.StatusOK)
		r.onWrite = sync.OnceFunc(late)
	}

	all := append(headerEdits(r.outer, r.sent), trailerEdits(r.sent, r.header)...)
	if !r.fits(all.size()) {
		return nil, r.err
	}

	return &response{status: r.status, edits: all, body: r.body}, nil
}
