package letters

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// maxHeaderLine is the longest value of a header that is offered for editing, in bytes.
const maxHeaderLine = 4 << 10

// HeaderLines returns the headers of a message that can be edited as text, one on each line, as name=value. Secrets are
// masked. The other headers are not shown, and stay as they are.
func HeaderLines(m *dlq.Message) string {
	headers := editableHeaders(m)

	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		lines.WriteString(name + "=" + headers[name] + "\n")
	}

	return lines.String()
}

func editableHeaders(m *dlq.Message) map[string]string {
	all := make(map[string]string)
	for name, v := range m.Headers {
		switch v.(type) {
		case string, bool, int8, int16, int32, int64, uint8, uint16, uint32:
		default:
			continue
		}

		text, _ := letter.Text(v)
		if len(text) <= maxHeaderLine && input.FitsLine(name, text) && !wire.Ours(name) && !wire.Broker(name) {
			all[name] = secret.Text(name, text)
		}
	}

	return all
}

// EditedHeaders compares HeaderLines with the text that has come back from a form, and returns only the difference.
func EditedHeaders(m *dlq.Message, returned string) (set map[string]string, remove []string, err error) {
	set, err = input.ParseHeaders(returned)
	if err != nil {
		return nil, nil, err
	}

	for name, shown := range editableHeaders(m) {
		switch value, kept := set[name]; {
		case !kept:
			remove = append(remove, name)
		case value == shown:
			delete(set, name)
		}
	}
	slices.Sort(remove)

	return set, remove, nil
}

// EditedBody returns the body that a form's text field means, or nil if no one has changed the field.
func EditedBody(m *dlq.Message, returned string) ([]byte, error) {
	if !input.FitsField(m.Body) {
		return nil, errors.New("the body is not text in UTF-8, so a form cannot change it")
	}
	if input.Untouched(string(m.Body), returned) {
		return nil, nil
	}

	body, err := input.KeepLineEnds(string(m.Body), input.Typed(returned))
	if err != nil {
		return nil, fmt.Errorf("the body: %w", err)
	}

	return append([]byte{}, body...), nil // an empty body is not nil
}

// BreaksJSON returns the syntax error of a new body if the old one is JSON, and otherwise nil.
func BreaksJSON(old, edited []byte) error {
	if !json.Valid(asUTF8(old)) {
		return nil
	}

	return json.Unmarshal(asUTF8(edited), new(json.RawMessage))
}

func asUTF8(body []byte) []byte {
	text, err := textfile.UTF8(body)
	if err != nil {
		return body
	}

	return text
}
