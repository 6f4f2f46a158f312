package identity

import (
	"strings"
	"testing"
)

func TestMembersThatMayChangeOnEachSendAreNamed(t *testing.T) {
	t.Parallel()
	const now = `"2027-01-08T09:00:00Z"`

	for body, want := range map[string]string{
		` {"id":"o-1","sent_at":` + now + `,"meta":{"traceId":"a","ts_ms":1799398800000}}`: "sent_at traceId ts_ms",
		`[[],{"sentTime":"2027-01-08 09:00:00","@timestamp":1799398800.5}]`:                "sentTime @timestamp",
		`{"lines":[{"at":` + now + `},{"at":` + now + `}]}`:                                "at",
		`{"message_id":"the key","requestId":null,"attempt":2}`:                            "attempt",
		`{"seen":{"pat":` + now + `,"ada@example.at":` + now + `}}`:                        "",
		`{"birth_date":"1990-01-08","phone":1799398800,"time":30}`:                         "",
		`{"a":{"b":{"c":{"d":{"nonce":1}}}}}`:                                              "",
		`{"nonce":1,"attempt":1,"retries":1,"span_id":1,"trace_id":1,"request_id":1}`:      "nonce attempt retries span_id trace_id",
		`{"sent_at":`: "",
		`7`:           "",
		``:            "",
	} {
		if got := strings.Join(PerSendMembers([]byte(body), "the key"), " "); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}
