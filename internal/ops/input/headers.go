package input

import (
	"fmt"
	"strings"
)

// FitsLine reports whether ParseHeaders returns this header unchanged after it has been in a text field.
func FitsLine(name, value string) bool {
	line := name + "=" + value

	return strings.TrimSpace(name) != "" && !strings.Contains(name, "=") &&
		!strings.ContainsAny(line, "\r\n") && FitsField([]byte(line))
}

// ParseHeaders reads lines of name=value. Blanks are part of names and values.
func ParseHeaders(text string) (map[string]string, error) {
	headers := make(map[string]string)
	for line := range strings.SplitSeq(Typed(text), "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}

		name, value, ok := strings.Cut(line, "=")
		if !ok || strings.TrimSpace(name) == "" {
			return nil, fmt.Errorf("header %q: write it as name=value", line)
		}
		if other, ok := headers[name]; ok && other != value {
			return nil, fmt.Errorf("header %q has two values: remove one line", name)
		}
		headers[name] = value
	}

	return headers, nil
}
