//go:build !race

package costs

import (
	"context"
	"crypto/rand"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// Each piece of work is done twice: through Sekali, and by hand with BEGIN, the least statements that it needs, and COMMIT.
// On these drivers, a statement with arguments takes two round trips.
func TestRoundTripsOutsideAHandler(t *testing.T) {
	const (
		order    = "INSERT INTO orders VALUES (?)"
		event    = "INSERT INTO events VALUES (?)"
		claim    = "INSERT INTO claims VALUES (?)"
		response = "INSERT INTO responses VALUES (?)"
		replay   = "SELECT n FROM responses WHERE n = ?"
	)
	type trips struct{ sekali, byHand int }

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, driver, 0) // it is not started, so there is no background work
			s.open()
			for _, table := range []string{"orders", "events", "claims", "responses"} {
				s.exec("CREATE TABLE " + table + " (n INT)")
			}

			insert := func(ctx context.Context) error {
				_, err := s.app.DB().ExecContext(ctx, s.withPlaceholder(order), 1)
				return err
			}
			inTx := func(fn func(context.Context) error) func() {
				return func() { s.must(s.app.InTx(t.Context(), fn)) }
			}
			publish := func(ctx context.Context) error {
				s.must(insert(ctx))
				return busy.Publish(ctx, s.app, 1)
			}
			once := func() {
				_, err := s.app.Once(t.Context(), "job", rand.Text(), insert)
				s.must(err)
			}
			post := s.endpoint(insert)
			post("repeated")

			for _, c := range []struct {
				name            string
				sekali          func()
				byHand          []string
				postgres, mysql trips
			}{
				// InTx cannot repeat its function, so it takes no shortcut, and sends its timeouts by themselves.
				{"InTx", inTx(insert), []string{order}, trips{5, 4}, trips{8, 4}},
				{"InTx with an event", inTx(publish), []string{order, event}, trips{7, 6}, trips{10, 6}},
				{"Once", once, []string{claim, order}, trips{3, 6}, trips{3, 6}},
				{"a request", func() { post(rand.Text()) }, []string{claim, order, response}, trips{4, 8}, trips{4, 8}},
				// The response is read after the commit that confirms the claim, in a second transaction.
				{"a replay", func() { post("repeated") }, []string{claim, replay}, trips{4, 6}, trips{9, 6}},
			} {
				want := c.postgres
				if driver == mysql {
					want = c.mysql
				}
				got := trips{s.fewestTrips(c.sekali), s.fewestTrips(func() { s.byHand(c.byHand) })}
				if got != want {
					t.Errorf("%s: %+v, want %+v", c.name, got, want)
				}
			}
		})
	}
}

// By hand, a call commits its intent, and afterwards its claim and its result: 4 and 6 round trips on these drivers.
func TestRoundTripsOfACall(t *testing.T) {
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, driver, 0)
			box := s.plainInbox()
			s.must(calls.Migrate(t.Context(), s.pool))
			ledger, err := calls.Open(t.Context(), s.pool)
			s.must(err)
			box, err = ledger.Inbox(box, nil, "", calls.Config{MayRepeat: true})
			s.must(err)
			s.must(box.Register(t.Context(), inbox.Consumer{Name: "mails"}))

			got := s.fewestTrips(func() {
				claim := inbox.Claim{Consumer: "mails", Key: rand.Text()}
				_, err := box.Do(t.Context(), claim, func(context.Context) error { return nil })
				s.must(err)
			})
			if want := map[string]int{postgres: 10, mysql: 18}[driver]; got != want {
				t.Errorf("%d round trips, want %d", got, want)
			}
		})
	}
}

// plainInbox opens an inbox without a service.
func (m *meter) plainInbox() *inbox.Inbox {
	config := inbox.Config{Service: "plain"}
	database := pginbox.Database(m.pool, pginbox.Config{Config: config})
	if m.driver == mysql {
		database = mysqlinbox.Database(m.pool, mysqlinbox.Config{Config: config})
	}
	m.must(database.Migrate(m.Context()))
	box, err := database.Open(m.Context(), database.Config)
	m.must(err)

	return box
}

// endpoint returns a function that sends a request with a key to an idempotent handler.
func (s *shop) endpoint(handle func(context.Context) error) (post func(key string)) {
	idempotent := s.app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "alice" }})
	handler := idempotent(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { s.must(handle(r.Context())) }))

	return func(key string) {
		request := httptest.NewRequestWithContext(s.Context(), http.MethodPost, "/orders", nil)
		request.Header.Set("Idempotency-Key", key)
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, request)
		if answer.Code != http.StatusOK {
			s.Fatalf("status %d: %s", answer.Code, answer.Body)
		}
	}
}

// byHand runs statements with one argument each in a plain transaction.
func (m *meter) byHand(statements []string) {
	tx, err := m.pool.BeginTx(m.Context(), &sql.TxOptions{})
	m.must(err)
	for _, statement := range statements {
		_, err := tx.ExecContext(m.Context(), m.withPlaceholder(statement), 1)
		m.must(err)
	}
	m.must(tx.Commit())
}

func (m *meter) withPlaceholder(statement string) string {
	if m.driver == postgres {
		return strings.Replace(statement, "?", "$1", 1)
	}

	return statement
}

// fewestTrips does not count reads, because that would take the pool's connections between two samples.
func (m *meter) fewestTrips(work func()) int {
	return lowest(12, func() counts { return counts{trips: m.tripsOf(work)} }).trips
}
