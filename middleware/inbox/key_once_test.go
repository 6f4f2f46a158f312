package inbox

import "testing"

// textMsg returns "" for an absent header, as Watermill's metadata does.
type textMsg struct{ keyMsg }

func (m textMsg) Header(name string) (any, bool) {
	if v, ok := m.headers[name]; ok {
		return v, true
	}
	return "", false
}

func TestAnAbsentHeaderDoesNotRepeatTheRule(t *testing.T) {
	calls := 0
	last := KeyFunc("last", func(Message) (string, error) {
		calls++
		return "k", nil
	})

	found, err := ReadKey(FirstOf(DefaultKey, last), textMsg{})
	if err != nil || found.Key != "k" || calls != 1 {
		t.Errorf("got %+v, %v after %d calls", found, err, calls)
	}
	if found.sources.AliasSource != 4 {
		t.Errorf("the alias of an empty event would be stored with source %d", found.sources.AliasSource)
	}
}

func TestContentTypesThatDisagreeKeepTheEarlierKeyAsAlias(t *testing.T) {
	m := keyMsg{
		id: "m", body: `{"source":"s","id":"1"}`,
		headers: hdr{"CONTENT-TYPE": "application/json", "content_type": "application/cloudevents+json"},
	}
	if found, err := ReadKey(DefaultKey, textMsg{m}); err != nil || found.Key != "m" || found.Alias != "s|1" {
		t.Errorf("got %+v, %v", found, err)
	}
}
