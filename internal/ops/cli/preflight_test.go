package cli

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestPreflight(t *testing.T) {
	t.Parallel()
	newSituation := situationMaker(t)

	t.Run("a dry ramp counts uncollected letters and checks their queue", func(t *testing.T) {
		s := newSituation(t, places[0])
		s.fill("$Q.dlq", 3)
		s.run("dlq redrive --queue $Q --ramp --dry-run").wants(exitDone, "3 would be collected first")
		s.disconnect()
		s.run("dlq redrive --queue $Q --ramp --dry-run").wants(exitLeft, "has no consumer")
	})

	t.Run("the console refuses a ramp without a consumer", func(t *testing.T) {
		s := newSituation(t, places[0])
		s.dead("$Q.dlq")
		s.disconnect()
		status, page := s.visit("/send", "id=1&why=x&option=accept-unknown")
		if status != http.StatusConflict || !strings.Contains(page, "has no consumer") || s.depth(s.queue) != 0 {
			t.Errorf("%d\n%s", status, page)
		}
	})

	t.Run("letters of other virtual hosts would not be sent", func(t *testing.T) {
		s := newSituation(t, places[0])
		s.dead("$Q.dlq")
		s.sql("UPDATE sekali_dead_letters SET virtual_host = 'other', kind = 'k'")
		s.run("dlq redrive --dry-run --limit 5").wants(exitDone, "1 letter of other virtual hosts")
		if _, page := s.visit("/kind?id=k", ""); !strings.Contains(page, "1 letter of other virtual hosts") {
			t.Error(page)
		}
	})

	t.Run("a ramp says why it waits when its consumer stops", func(t *testing.T) {
		s := newSituation(t, places[0])
		s.dead("$Q.dlq")
		s.sql(`CREATE TRIGGER stops AFTER INSERT ON sekali_runs BEGIN
			INSERT INTO sekali_processes VALUES ('$Q', 'p', 'the disk is full', 1, 9e12); END`)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		out := &interrupter{at: "waiting for results", cancel: cancel}
		newApp(strings.NewReader(""), out, out, s.env).run(ctx, strings.Fields("dlq redrive 1 --ramp --accept-unknown --why x"))
		if text := out.text.String(); !strings.Contains(text, "is stopped: the disk is full") {
			t.Error(text)
		}
	})
}

// interrupter cancels a command when it prints a text.
type interrupter struct {
	text   strings.Builder
	at     string
	cancel func()
}

func (i *interrupter) Write(b []byte) (int, error) {
	if strings.Contains(string(b), i.at) {
		i.cancel()
	}

	return i.text.Write(b)
}
