package endpoint

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// After status 307 or 308, a client sends the same key to another URL, and that request gets the claim. A retry starts
// at the first URL again, and conflicts with the claim. So a redirect leaves a marker among the responses, and a
// conflicting request that has a marker may ask the handler for its redirect again.

// redirectsHere reports whether the response asks the client to repeat the request at this service. A redirect to
// another host and path, as for an upload, is a result.
func (r *response) redirectsHere(request *http.Request) bool {
	if r.status != http.StatusTemporaryRedirect && r.status != http.StatusPermanentRedirect {
		return false
	}

	from := sentURL(request)
	to, err := from.Parse(r.edits.value("Location"))
	if err != nil {
		return false
	}

	return to.Host == "" || strings.EqualFold(to.Host, request.Host) ||
		strings.TrimSuffix(to.Path, "/") == strings.TrimSuffix(from.Path, "/")
}

// redirectMarker returns the place of a request's marker, which is stored. Its key has no slash, unlike each [Key], and
// it holds nothing that an erase would have to find.
func redirectMarker(c inbox.Claim) inbox.Claim {
	c.Fingerprint = identity.Prints{Fingerprint: c.Fingerprint, Content: c.Content}.Value() // a retry may be rebuilt
	c.Key = fmt.Sprintf("redirect:%x", inbox.Fingerprint(fmt.Appendf(nil, "%x %s", c.Fingerprint, c.Key)))
	return c
}

// sendRedirect stores the marker before the client can follow.
func (x *exchange) sendRedirect() {
	marker := &response{status: x.response.status, body: []byte{}}
	if err := x.store.saveAlone(x.r.Context(), redirectMarker(x.claim), marker); err != nil {
		x.fail(unavailable, err)
		return
	}

	x.response.send(x.w)
}

// answerConflict refuses a reused key, unless the request is redirected as it was before.
func (x *exchange) answerConflict() {
	marker, err := x.store.load(x.r.Context(), redirectMarker(x.claim))
	if err != nil {
		x.fail(unavailable, err)
		return
	}

	if marker != nil {
		_, err = x.inbox.DoUnclaimed(x.r.Context(), x.Name, func(ctx context.Context) error {
			if err := x.call(ctx); err != nil {
				return err
			}
			return inbox.Skip
		})
	}

	switch {
	case err != nil:
		x.answer(inbox.Failed, err)
	case x.redirected:
		x.response.send(x.w)
	default:
		x.refuse(x.w, keyReused)
	}
}
