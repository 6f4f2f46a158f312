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

var errBodyRead = errors.New("outer middleware has read the request's body, so requests cannot be compared: " +
	"restore r.Body there, or put it inside")

// requestHash identifies a request by method, path, query, media type and body. It ignores what clients change when
// they encode a request again. addParts hashes a multipart body. The result is stored, so it must never change.
func requestHash(r *http.Request, path string, body []byte, addParts func(digest, []byte, string)) ([]byte, error) {
	mediaType, boundary := mediaTypeOf(r.Header.Get("Content-Type"))

	d := newDigest()
	d.text(r.Method, path, sortedForm(sentURL(r).RawQuery), mediaType)

	switch {
	case len(body) == 0 && hasParsedForm(r):
		if err := d.parsedForm(r); err != nil {
			return nil, err
		}
	case len(body) == 0 && r.ContentLength > 0:
		return nil, errBodyRead
	case isJSON(mediaType):
		d.field(identity.JSONHash(body))
	case mediaType == "application/x-www-form-urlencoded":
		d.text(sortedForm(string(body)))
	case strings.HasPrefix(mediaType, "multipart/"):
		addParts(d, body, boundary)
	default:
		d.field(body)
	}

	return d.hash.Sum(nil), nil
}

// sentURL returns the URL as the client sent it. A router may have stripped a prefix from r.URL.
func sentURL(r *http.Request) *url.URL {
	if sent, err := url.ParseRequestURI(r.RequestURI); err == nil {
		return sent
	}

	return r.URL
}

func mediaTypeOf(contentType string) (mediaType, boundary string) {
	mediaType, params, _ := mime.ParseMediaType(contentType)
	return mediaType, params["boundary"]
}

func isJSON(mediaType string) bool {
	return mediaType == "application/json" || strings.HasSuffix(mediaType, "+json")
}

// hasParsedForm reports whether outer middleware has parsed the body.
func hasParsedForm(r *http.Request) bool { return len(r.PostForm) > 0 || r.MultipartForm != nil }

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
