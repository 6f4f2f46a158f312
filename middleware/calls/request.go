package calls

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	defaultHeader = "Idempotency-Key"
	// comparedBytes is how much of a body tells two requests apart, besides its length.
	comparedBytes = 1 << 20
)

var (
	headerName = regexp.MustCompile(`^[\w.-]*$`)
	grantType  = regexp.MustCompile(`(^|&)grant_type=|"grant(_t|T)ype"\s*:`)
)

func isRead(req *http.Request) bool {
	return slices.Contains([]string{"", http.MethodGet, http.MethodHead, http.MethodOptions}, req.Method)
}

// isTokenRequest recognises OAuth. Neither sign is enough alone: card tokens are effects, and bodies have users' text.
func isTokenRequest(req *http.Request, body []byte) bool {
	name := strings.ToLower(path.Clean(req.URL.Path))
	named := strings.Contains(name, "token") || strings.Contains(name, "oauth")
	return named && (grantType.Match(body) || req.URL.Query().Has("grant_type"))
}

// peek returns the start of the body, and leaves all of it to be sent.
func peek(req *http.Request) ([]byte, error) {
	if req.Body == nil || req.Body == http.NoBody {
		return nil, nil
	}

	start, err := io.ReadAll(io.LimitReader(req.Body, comparedBytes))
	if err != nil {
		return nil, fmt.Errorf("read the body of the request: %w", err)
	}
	req.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), req.Body), req.Body}
	return start, nil
}

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:12])
}

// keyHeader returns the header for the key, as the request spells it, and the key that it has there.
func keyHeader(h http.Header, configured string) (name, key string) {
	wanted := http.CanonicalHeaderKey(cmp.Or(configured, defaultHeader))
	name = wanted
	for _, n := range slices.Sorted(maps.Keys(h)) {
		switch lower := strings.ToLower(n); {
		case len(h[n]) == 0 || h[n][0] == "":
		case strings.EqualFold(n, wanted):
			return n, h[n][0]
		case configured == "" && (strings.HasSuffix(lower, "idempotency-key") || lower == "paypal-request-id"):
			name, key = n, h[n][0]
		}
	}
	return name, key
}

// forbidReplay keeps net/http from sending a POST again when a kept connection breaks. It does that if it finds one
// of two headers in canonical spelling, and can rewind the body.
func forbidReplay(req *http.Request) {
	for _, name := range []string{defaultHeader, "X-Idempotency-Key"} {
		switch values, ok := req.Header[name]; {
		case !ok:
		case req.Body != nil && req.Body != http.NoBody:
			req.GetBody = nil
		default:
			delete(req.Header, name)
			req.Header[strings.ToLower(name)] = values
		}
	}
}

// knownHeader returns the header for the key at a provider that is known to ignore the default one, or "".
func knownHeader(host string) string {
	if strings.HasSuffix(strings.ToLower(host), ".paypal.com") {
		return "PayPal-Request-Id"
	}
	return ""
}
