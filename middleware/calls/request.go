package calls

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	defaultHeader = "Idempotency-Key"
	// bufferedBytes is how much of a body is kept in memory to tell two requests apart.
	bufferedBytes = 1 << 20
)

var headerName = regexp.MustCompile(`^[\w.-]*$`)

func isRead(req *http.Request) bool {
	return slices.Contains([]string{"", http.MethodGet, http.MethodHead, http.MethodOptions}, req.Method)
}

// isIdempotent reports whether the rules of HTTP allow a write to be repeated.
func isIdempotent(req *http.Request) bool {
	return req.Method == http.MethodPut || req.Method == http.MethodDelete
}

// isTokenRequest recognises OAuth. Neither sign is enough alone: card tokens are effects, and bodies have users' text.
func isTokenRequest(req *http.Request, body []byte) bool {
	name := strings.ToLower(path.Clean(req.URL.Path))
	named := strings.Contains(name, "token") || strings.Contains(name, "oauth")
	return named && (req.URL.Query().Has("grant_type") || hasGrantType(body))
}

func hasGrantType(body []byte) bool {
	if json.Valid(body) {
		var fields map[string]json.RawMessage
		return json.Unmarshal(body, &fields) == nil && (fields["grant_type"] != nil || fields["grantType"] != nil)
	}

	form, _ := url.ParseQuery(string(body)) // it returns the fields that it can read
	return form.Has("grant_type")
}

// peek returns what stands for the body in a comparison, and leaves all of it to be sent.
func peek(req *http.Request) ([]byte, error) {
	if req.Body == nil || req.Body == http.NoBody {
		return nil, nil
	}

	start, err := io.ReadAll(io.LimitReader(req.Body, bufferedBytes))
	if err != nil {
		return nil, fmt.Errorf("read the body of the request: %w", err)
	}
	req.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), req.Body), req.Body}

	if len(start) == bufferedBytes {
		return hashOfBody(req)
	}
	return start, nil
}

// hashOfBody reads a copy of a large body. A stream has no copy, so it equals no other body.
func hashOfBody(req *http.Request) ([]byte, error) {
	if req.GetBody == nil {
		return []byte(rand.Text()), nil
	}

	body, err := req.GetBody()
	if err != nil {
		return nil, fmt.Errorf("read the body of the request: %w", err)
	}
	defer body.Close()

	sum := sha256.New()
	if _, err := io.Copy(sum, body); err != nil {
		return nil, fmt.Errorf("read the body of the request: %w", err)
	}
	return sum.Sum(nil), nil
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

// knownHeader returns the header for the key at a provider that is known to ignore the default one, or "".
func knownHeader(host string) string {
	if strings.HasSuffix(strings.ToLower(host), ".paypal.com") {
		return "PayPal-Request-Id"
	}
	return ""
}
