package kafka

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAURLHasHostsAndSettings(t *testing.T) {
	seeds, got, err := parseURL(" kafka+ssl://ada:p%2Fw,d@a, [::1]:9093/eu?sasl=SCRAM-SHA-512&start=group:a:b" +
		"&group=team.*&session_timeout=6s&lanes=false\r\n")
	testkit.Must(t, err)

	want := settings{
		name: "kafka:eu", encrypted: true, sasl: "scram-sha-512", user: "ada", password: "p/w,d",
		start: startFromGroup, startGroup: "a:b", groupName: "team.*", sessionTimeout: 6 * time.Second,
	}
	if got != want || !slices.Equal(seeds, []string{"a:9092", "[::1]:9093"}) {
		t.Errorf("got %v and %+v", seeds, got)
	}
}

func TestAWrongURLNamesTheFixButNotThePassword(t *testing.T) {
	for url, fix := range map[string]string{
		"kafka://ada:hunter2/x@a":                 "percent-encode",
		"kafka://ada:1?hunter2@a":                 "percent-encode",
		"kafka://a:9092;b:9092":                   "a:9092,b:9092",
		"kafka://a:90920":                         "a:9092,b:9092",
		"kafka://a,kafka+ssl://b":                 "differ",
		"kafka://ada:hunter2@a":                   "sasl=plain",
		"kafka://a?sasl=plain":                    "user:password@",
		"kafka://a?sasl=oauthbearer":              "token_file=FILE",
		"kafka://a?token_file=hunter2":            "sasl=oauthbearer",
		"kafka://a?sasl_extensions=hunter2":       "NAME=VALUE",
		"kafka://a?compression=brotli":            "none, gzip",
		"kafka+ssl://a?cacertfile=a&cacertfile=b": "once",
		"kafka+ssl://a?keyfile=hunter2":           "give both",
		"kafka://a?sasl=gssapi":                   "ClientOptions",
		"kafka://a?start=first":                   "oldest, newest",
		"kafka://a?start=group:":                  "group:NAME",
		"kafka://a?lanes=true&lanes=false":        "once",
		"kafka://a?password=hunter2":              "unknown parameter",
		"kafka://a?acks=all&client.id=hunter2":    `unknown parameters ("acks", "client.id")`,
		"kafka://a?session_timeout=45000":         "1s to 1h",
		"kafka://a?cacertfile=ca.pem":             "kafka+ssl://",
		"kafka+ssl://a?cacertfile=url.go":         "no PEM certificate",
	} {
		_, err := newTransport(url, Config{})
		if err == nil || !strings.Contains(err.Error(), fix) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", url, err, fix)
		}
	}
}

func TestTheURLTakesKafkasWordsForTheStart(t *testing.T) {
	_, s, err := parseURL("kafka://a?start=earliest&uncommitted=latest")
	if err != nil || s.start != startOldest || s.uncommitted != startNewest {
		t.Errorf("got %q, %q and %v", s.start, s.uncommitted, err)
	}
}
