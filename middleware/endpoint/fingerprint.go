package endpoint

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// fingerprint identifies a request by method, path, query, media type and body. It ignores what clients change when they
// encode a request again. Fingerprints are stored, so the result must never change.
func fingerprint(r *http.Request, body []byte) ([]byte, error) {
	target := r.URL
	if sent, err := url.ParseRequestURI(r.RequestURI); err == nil { // a router may have stripped a prefix
		target = sent
	}
	mediaType, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))

	d := newDigest()
	d.text(r.Method, target.EscapedPath(), sortedForm(target.RawQuery), mediaType)

	switch {
	case len(body) == 0 && (len(r.PostForm) > 0 || r.MultipartForm != nil): // outer middleware has parsed it
		if err := d.parsedForm(r); err != nil {
			return nil, err
		}
	case len(body) == 0 && r.ContentLength > 0:
		return nil, errors.New("outer middleware has read the request's body, so requests cannot be compared: " +
			"restore r.Body there, or put it inside")
	case mediaType == "application/json" || strings.HasSuffix(mediaType, "+json"):
		d.field(identity.JSONHash(body))
	case mediaType == "application/x-www-form-urlencoded":
		d.text(sortedForm(string(body)))
	case strings.HasPrefix(mediaType, "multipart/"):
		d.multipart(body, params["boundary"])
	default:
		d.field(body)
	}

	return identity.Fingerprint(d.hash.Sum(nil)), nil
}

// sortedForm orders the fields of a query by name. The values of one name keep their order.
func sortedForm(query string) string {
	values, err := url.ParseQuery(query)
	if err != nil {
		return query
	}

	return values.Encode()
}

// digest hashes a sequence of fields, so that no two sequences run together.
type digest struct {
	hash   hash.Hash
	buffer []byte // for all parts, of which there can be thousands
}

func newDigest() digest { return digest{sha256.New(), make([]byte, 1024)} }

func (d digest) field(b []byte) {
	fmt.Fprintf(d.hash, "%d:", len(b))
	d.hash.Write(b)
}

func (d digest) text(fields ...string) {
	for _, field := range fields {
		d.field([]byte(field))
	}
}

// part adds the headers and content of a part or file.
func (d digest) part(header map[string][]string, content io.Reader) error {
	sum := sha256.New()
	_, err := io.CopyBuffer(sum, content, d.buffer)
	d.text(url.Values(header).Encode())
	d.field(sum.Sum(nil))

	return err
}

// multipart adds the parts without their boundary, which is random. A malformed body counts as bytes.
func (d digest) multipart(body []byte, boundary string) {
	parts, reader := newDigest(), multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := reader.NextRawPart()
		if err == io.EOF { // a truncated body gives an error that wraps it
			d.text("parts", string(parts.hash.Sum(nil)))
			return
		}
		if err != nil || parts.part(part.Header, part) != nil {
			d.field(body)
			return
		}
	}
}

func (d digest) parsedForm(r *http.Request) error {
	d.text(r.PostForm.Encode())
	if r.MultipartForm == nil {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(r.MultipartForm.File)) {
		for _, upload := range r.MultipartForm.File[name] {
			file, err := upload.Open()
			if err == nil {
				err = errors.Join(d.part(upload.Header, file), file.Close())
			}
			if err != nil {
				return fmt.Errorf("read the uploaded file %q: %w", name, err)
			}
		}
	}

	return nil
}
