package dlq_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestALetterOfAnOlderReleaseIsReadMaskedAndKeepsItsKindAndHeaders(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		const reason = "dial postgres://shop:hush!hush@db.test/shop"
		l := r.store(r.died("k", "x", map[string]any{wire.HeaderReason: reason, "Authorization": "Bearer hush"}))
		r.exec("UPDATE sekali_dead_letters SET error_text = '" + reason + "', shape = 'dial postgres://shop:hush!#', kind = 'old'")
		only := dlq.Filter{Kind: "old"}

		kinds, err := r.letters.Kinds(r.Context(), only)
		r.must(err)
		read := r.get(l.ID)
		if text := fmt.Sprint(l.Error, read.Error, read.Shape, kinds[0].Shape, kinds[0].Error); strings.Contains(text, "hush") {
			r.Error(text)
		}
		for text, want := range map[string]int{"hush": 0, "db.test": 1} {
			if page, err := private.Of(r.letters).Search(r.Context(), dlq.Query{Text: text}); err != nil || len(page.Letters) != want {
				r.Errorf("a search for %s finds %d letters: %v", text, len(page.Letters), err)
			}
		}

		if _, err := r.letters.Edit(r.Context(), only, dlq.Edit{Headers: map[string]string{"Authorization": "xxxxx"}}, note); err == nil {
			r.Error("a mask has replaced a header")
		}
		_, err = r.letters.Edit(r.Context(), only, dlq.Edit{Headers: map[string]string{"tenant": "7"}}, note)
		r.must(err)
		if run := r.redrive(dlq.RedriveConfig{Filter: only}); run.Sent != 1 {
			r.Fatalf("the letter has left its kind: %+v", run.Counts)
		}
		if _, headers := toWire(r.pub.take()[0]); headers["Authorization"] != "Bearer hush" {
			r.Errorf("it was sent with %v", headers)
		}
	})
}
