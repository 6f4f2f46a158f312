package archtest

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// underAMinute matches a literal duration of less than 60 s, or of milliseconds.
const underAMinute = `(?:(?:[1-5]?\d ?\* ?)?time\.Second|(?:\d+ ?\* ?)?time\.Millisecond)`

// shortDeadline matches a select, a poll or a stopwatch that fails its test after less than a minute.
var shortDeadline = regexp.MustCompile(`(?:case <-time\.After\(` + underAMinute + `\):` +
	`|!testkit\.Poll\(` + underAMinute +
	`|time\.Since\(\w+\)(?:; \w+)? >=? ` + underAMinute +
	`).*\n\s*[\w.]+\.(?:Fatal|Error)f?\(`)

func TestADeadlineInATestOnlyEndsAHang(t *testing.T) {
	for _, name := range files(t, "_test.go") {
		text := read(t, name)
		hasFakeClock := strings.Contains(text, `"testing/synctest"`) || path.Dir(name) == "internal/testing/sim"
		runsOnRequest := strings.HasPrefix(text, "//go:build long") || strings.HasPrefix(text, "//go:build cluster")
		if hasFakeClock || runsOnRequest {
			continue
		}

		previous := ""
		for line := range strings.Lines(text) {
			if strings.Contains(previous, "time.") && shortDeadline.MatchString(previous+line) {
				t.Errorf("%s: %s: a busy machine can take longer; use testkit.Patience or testing/synctest",
					name, strings.TrimSpace(previous))
			}
			previous = line
		}
	}
}

func TestAShortDeadlineIsRecognised(t *testing.T) {
	for line, short := range map[string]bool{
		"case <-time.After(5 * time.Second):":                  true,
		"if !testkit.Poll(500*time.Millisecond, done) {":       true,
		"if took := time.Since(began); took > 9*time.Second {": true,
		"case <-time.After(90 * time.Second):":                 false,
		"if took := time.Since(began); took < time.Second {":   false,
	} {
		if shortDeadline.MatchString(line+"\n\tt.Fatal()") != short {
			t.Errorf("%s: want short = %t", line, short)
		}
	}
}
