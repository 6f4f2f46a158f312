package outboxrow

import (
	"net/url"
	"testing"
	"time"
)

func TestTheStoredSignatureNeverChanges(t *testing.T) {
	for text, s := range map[string]Signature{
		"":                            {},
		"&sekali-unroutable=optional": {Unroutable: OptionalTopic},
		"&sekali-service=a+%26+b&":    {Service: "a & b"},
		"&sekali-unroutable=optional&sekali-route=2927b9e717d4&sekali-service=shop&": {
			Service: "shop", Route: "2927b9e717d4", Unroutable: OptionalTopic,
		},
	} {
		if got := s.Encode(); got != text {
			t.Errorf("wrote %s, want %s", got, text)
		}
		if _, stored := Message("", "", "a=b"+text, nil); ReadSignature(stored) != s {
			t.Errorf("read %+v, want %+v", ReadSignature(stored), s)
		}
	}
}

func TestTheStoredKeepMarkerNeverChanges(t *testing.T) {
	stored := url.Values{}
	SetKeep(stored, time.Hour+time.Millisecond)
	if stored.Encode() != "sekali-keep=3600" || ReadKeep(stored) != 3600 {
		t.Errorf("wrote %s, read %d", stored.Encode(), ReadKeep(stored))
	}
}
