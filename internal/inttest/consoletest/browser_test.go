//go:build long

package consoletest

import (
	"context"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// shoot takes pictures of a page on a phone and on a desktop, in both colour schemes.
func shoot(ctx context.Context, t *testing.T, name, url string) {
	t.Helper()
	for _, scheme := range []string{"light", "dark"} {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
		if err != nil {
			t.Fatal(err)
		}
		for device, width := range map[string]int64{"phone": 390, "desktop": 1400} {
			if err := chromedp.Do(ctx, chromedp.EmulateViewport(width, 800), chromedp.Navigate(url)); err != nil {
				t.Fatal(err)
			}
			picture(ctx, t, name+"-"+scheme+"-"+device)
		}
	}
}

func TestPictures(t *testing.T) {
	s := newShop(t)
	s.die(60, "price of item 4711 is missing", `{"order":#,"item":"apple","n":2}`, nil)
	s.die(25, "connection to warehouse refused: dial tcp 10.0.0.7:443: connect: connection refused", `{"order":#}`, nil)
	s.die(3, "unknown currency XBT", `{"order":#,"total":{"amount":120,"currency":"XBT"},"customer":{"name":"Ada"}}`, nil)
	_, err := s.db.Exec("UPDATE sekali_dead_letters SET died_at = died_at - (60 - id) * interval '13 minutes', first_failure = first_failure - (60 - id) * interval '13 minutes' WHERE id <= 60")
	s.must(err)
	_, err = s.db.Exec("UPDATE sekali_dead_letters SET died_at = died_at - (mod(id * 7, 5) * 31 + 300) * interval '1 minute', first_failure = first_failure - (mod(id * 7, 5) * 31 + 300) * interval '1 minute' WHERE id > 60 and id < 80")
	s.must(err)
	for name, stopped := range map[string]string{"orders.mail": "", "orders.invoices": "", "payments.refunds": "table invoices has no column vat: run the migrations; it resumes when the column exists"} {
		s.must(s.box.Register(t.Context(), inbox.Consumer{Name: name, Queue: wire.QueueName(s.conn.VirtualHost(), name), Service: "shop", KeyRule: inbox.DefaultKey.String()}))
		_, err = s.db.Exec("INSERT INTO sekali_processes VALUES ($1, 'shop-1', $2, now() - interval '40 minutes', now())", name, stopped)
		s.must(err)
	}
	paused := true
	_, err = s.box.Change(t.Context(), "orders.mail", inbox.Change{Paused: &paused}, inbox.Note{Who: "bob", Why: "wrong prices, the fix is on its way"})
	s.must(err)
	last, err := s.letters.Get(t.Context(), 88)
	s.must(err)
	s.trace(last.Key, "shop/"+last.Key, "orders.booked")
	ctx := browser(t)
	url := s.page("ada").URL
	shoot(ctx, t, "queues", url)
	kinds, err := s.letters.Kinds(t.Context(), dlqOpen)
	s.must(err)
	shoot(ctx, t, "kind", url+"kind?id="+kinds[0].ID)
	shoot(ctx, t, "letter", url+"letter?id=88")
	shoot(ctx, t, "key", url+"key?key="+last.Key)
	shoot(ctx, t, "actions", url+"actions")
}

var dlqOpen = dlq.Filter{States: []dlq.State{dlq.Waiting}}
