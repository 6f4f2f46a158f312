package console

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/visit"
)

// ErrViewer is returned with a user's name by [Config].Authorize, or by the function given to [For]. That user may read
// every page, and change nothing.
var ErrViewer = errors.New("you are a viewer: ask an operator")

// entry is embedded under a name that is not exported.
type entry = visit.Entry

// forVisit returns a copy of the handler for one request.
func (h *Handler) forVisit(v visit.Visit) http.Handler {
	own := *h
	own.system, own.memory, own.base = cmp.Or(v.System, h.system), cmp.Or(v.Memory, h.memory), v.Base

	return &own
}

// admit asks Config.Authorize, once for the request. It returns a copy of the handler that remembers the answer, or
// false if the request comes from neither an operator nor a viewer. Both need a name.
func (h *Handler) admit(r *http.Request) (*Handler, bool) {
	name, err := h.config.Authorize(r)
	refused := err != nil && !errors.Is(err, ErrViewer)
	if refused || strings.TrimSpace(name) == "" {
		return nil, false
	}

	own := *h
	own.config.Authorize = func(*http.Request) (string, error) { return name, err }

	return &own, true
}

// operator returns who may make changes with this request. With ErrViewer, it returns the viewer's name.
func (h *Handler) operator(r *http.Request) (string, error) { return h.config.Authorize(r) }

// showsSecrets reports whether an operator has asked for a page without masks.
func (h *Handler) showsSecrets(r *http.Request) bool {
	_, refused := h.operator(r)
	return refused == nil && r.FormValue("secrets") == "show"
}

// sameOrigin refuses a form of another site. Without TLS, browsers send only Origin, which must be the host that they
// asked for. X-Forwarded-Host can be believed here: no page can add it to a request to another site.
func sameOrigin(r *http.Request) error {
	asked := *r
	forwarded, _, _ := strings.Cut(r.Header.Get("X-Forwarded-Host"), ",")
	if origin, err := url.Parse(r.Header.Get("Origin")); err == nil && forwarded != "" && origin.Host == forwarded {
		asked.Host = forwarded
	}
	if new(http.CrossOriginProtection).Check(&asked) != nil {
		return errors.New("nothing was changed: this form came from another site. If it did not, let your proxy pass " +
			"Host or X-Forwarded-Host with the port, or start sekali console with --url")
	}

	return nil
}

// lacksSlash reports a request for the console's own path without its last slash. Behind a proxy that strips the
// path /letters/, the path /letters is a page.
func (h *Handler) lacksSlash(r *http.Request) bool {
	return h.base != "" && r.URL.EscapedPath()+"/" == h.base && pages[strings.Trim(h.base, "/")] == nil
}
