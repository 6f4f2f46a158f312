package views

import "testing"

func TestALargeBodyOfControlCharactersIsBase64InJSON(t *testing.T) {
	t.Parallel()
	if out := NewBodyOut(make([]byte, 1<<20)); out.Text != "" || len(out.Bytes) != 1<<20 {
		t.Errorf("%d bytes as text, %d as Base64", len(out.Text), len(out.Bytes))
	}
}
