package endpoint

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// identify gives the claim its two hashes. As with messages, a retry must match one of them: the fingerprint, which
// all releases compare, or the content print, which ignores more of the encoding.
func (x *exchange) identify() error {
	path := sentURL(x.r).EscapedPath()
	sent, err := requestHash(x.r, path, x.body, digest.multipart)
	if err != nil {
		return err
	}

	normal, normalPath, body := sent, normalizePath(path), x.decodedBody()
	mediaType, _ := mediaTypeOf(x.r.Header.Get("Content-Type"))
	if normalPath != path || !bytes.Equal(body, x.body) || mediaType == formData {
		if normal, err = requestHash(x.r, normalPath, body, digest.formParts); err != nil {
			return err
		}
	}

	if x.Fingerprint != nil {
		d := newDigest()
		d.text(x.r.Method, normalPath)
		d.field(x.Fingerprint(x.r, x.declaredBody()))
		sent = d.hash.Sum(nil)
	}

	x.claim.Fingerprint = identity.Fingerprint(sent)
	x.claim.Content = identity.ContentPrint(&message{body: normal}, x.Fingerprint != nil)
	return nil
}

const formData = "multipart/form-data"

// normalizePath gives each segment of an escaped path one spelling.
func normalizePath(path string) string {
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		if text, err := url.PathUnescape(segment); err == nil {
			segments[i] = strings.ReplaceAll((&url.URL{Path: text}).EscapedPath(), "/", "%2F")
		}
	}

	return strings.Join(segments, "/")
}

// decodedBody returns the body without its Content-Encoding, which can hold a timestamp, and JSON as plain UTF-8. A
// body that is damaged or expands beyond MaxBody stays compressed.
func (x *exchange) decodedBody() []byte {
	var expander io.Reader
	var err error
	body := x.body
	switch strings.ToLower(x.r.Header.Get("Content-Encoding")) {
	case "gzip", "x-gzip":
		expander, err = gzip.NewReader(bytes.NewReader(body))
	case "deflate":
		expander, err = zlib.NewReader(bytes.NewReader(body))
	}
	if expander != nil && err == nil {
		expanded, err := io.ReadAll(http.MaxBytesReader(nil, io.NopCloser(expander), x.MaxBody))
		if err == nil && len(expanded) > 0 {
			body = expanded
		}
	}

	if mediaType, _ := mediaTypeOf(x.r.Header.Get("Content-Type")); isJSON(mediaType) {
		if text, err := textfile.UTF8(body); err == nil && len(text) > 0 {
			return text
		}
	}

	return body
}

// formParts is digest.multipart for forms that are built from a map: fields count in the order of their names, and
// JSON by value. Parts with one name, or none, keep their order.
func (d digest) formParts(body []byte, boundary string) {
	fields, reader := url.Values{}, multipart.NewReader(bytes.NewReader(body), boundary)
	var content bytes.Buffer
	for {
		part, err := reader.NextRawPart()
		if err == io.EOF { //nolint:errorlint // a truncated body gives an error that wraps it
			d.text("fields", fields.Encode())
			return
		}
		if content.Reset(); err == nil {
			_, err = content.ReadFrom(part)
		}
		if err != nil {
			d.field(body)
			return
		}

		hash := identity.Fingerprint
		if mediaType, _ := mediaTypeOf(part.Header.Get("Content-Type")); isJSON(mediaType) {
			hash = identity.JSONHash
		}
		part.Header.Del("Content-Length")
		fields.Add(part.FormName(), url.Values(part.Header).Encode()+" "+string(hash(content.Bytes())))
	}
}
