package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/go-chi/chi/v5"
	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/labstack/echo/v5"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type accountKey struct{}

type shop struct {
	t          *testing.T
	app        *service.App
	pool       *sql.DB
	log        testkit.Log
	idempotent func(http.Handler) http.Handler
}

func openShop(t *testing.T) *shop {
	s := &shop{t: t, pool: testkit.PoolOf(t, 4, "postgres", testkit.NewPostgresDatabase(t))}
	testkit.Exec(t, s.pool, "CREATE TABLE orders (shop TEXT CHECK (shop <> ''))")

	var err error
	config := service.Config{Name: "shop", Migrate: true, Logger: s.log.Logger()}
	s.app, err = service.Open(t.Context(), pginbox.Database(s.pool, pginbox.Config{}), service.InProcess, config)
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Close() })

	s.idempotent = s.app.Idempotent(service.EndpointConfig{
		Caller: func(r *http.Request) string { return fmt.Sprint(r.Context().Value(accountKey{})) },
	})
	return s
}

// order writes a row. Its first attempt has a serialization failure, and the shop "closed" fails after the write.
func (s *shop) order(ctx context.Context, name string) error {
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO orders VALUES ($1)", name)
	if name == "closed" {
		return errors.New("the shop is closed")
	}
	if inbox.Attempt(ctx) == 1 {
		_, err = s.app.DB().ExecContext(ctx, "DO $$ BEGIN RAISE serialization_failure; END $$")
	}
	return err
}

func (s *shop) create(w http.ResponseWriter, r *http.Request) {
	if err := s.order(r.Context(), "north"); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

// expect sends a request, and checks its status, whether it was replayed, and the number of orders afterwards.
func (s *shop) expect(h http.Handler, r *http.Request, want string, orders int) {
	s.t.Helper()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	got := strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Idempotent-Replayed")))
	if n := testkit.Count(s.t, s.pool, "SELECT count(*) FROM orders"); got != want || n != orders {
		s.t.Errorf("%s with %d orders, want %s with %d: %s\n%s", got, n, want, orders, w.Body, &s.log)
	}
}

func post(path, body string, headers ...string) *http.Request {
	r := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body))
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	return r
}

func login(r *http.Request) (*http.Request, bool) {
	account, valid := strings.CutSuffix(r.Header.Get("Token"), ":valid")
	return r.WithContext(context.WithValue(r.Context(), accountKey{}, account)), valid
}

func onChi(s *shop) http.Handler {
	router := chi.NewRouter()
	router.Post("/login", func(http.ResponseWriter, *http.Request) {})
	ChiRoute(router, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r, ok := login(r); ok {
				next.ServeHTTP(w, r)
			} else {
				w.WriteHeader(http.StatusUnauthorized)
			}
		})
	}, s.idempotent, func(w http.ResponseWriter, r *http.Request) {
		if s.order(r.Context(), chi.URLParam(r, "shop")) != nil {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusCreated)
	})
	return router
}

func onGin(s *shop) http.Handler {
	gin.SetMode(gin.TestMode)
	engine := gin.New()
	engine.POST("/login", func(*gin.Context) {})
	GinRoute(engine, s.idempotent, func(c *gin.Context) {
		var ok bool
		if c.Request, ok = login(c.Request); !ok {
			c.AbortWithStatus(http.StatusUnauthorized)
		}
	}, func(c *gin.Context) {
		if err := s.order(c.Request.Context(), c.Param("shop")); err != nil {
			c.Error(err)
			return
		}
		c.Status(http.StatusCreated)
	})
	return engine
}

func onEcho(s *shop) http.Handler {
	e := echo.New()
	e.POST("/login", func(*echo.Context) error { return nil })
	EchoRoute(e, func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c *echo.Context) error {
			r, ok := login(c.Request())
			if !ok {
				return echo.ErrUnauthorized
			}
			c.SetRequest(r)
			return next(c)
		}
	}, s.idempotent, func(c *echo.Context) error {
		if err := s.order(c.Request().Context(), c.Param("shop")); err != nil {
			return err
		}
		return c.JSON(http.StatusCreated, "created")
	})
	return e
}

func TestOneAuthenticatedRoute(t *testing.T) {
	for name, routes := range map[string]func(*shop) http.Handler{"chi": onChi, "Gin": onGin, "Echo": onEcho} {
		t.Run(name, func(t *testing.T) {
			s := openShop(t)
			h, order := routes(s), func(shop, token string) *http.Request {
				return post("/shops/"+shop+"/orders", "{}", "Idempotency-Key", "k", "Token", token)
			}

			s.expect(h, post("/login", ""), "200", 0)
			s.expect(h, order("closed", "ann:valid"), "500", 0)
			s.expect(h, order("north", "ann:valid"), "201", 1)
			s.expect(h, order("north", "ann:valid"), "201 true", 1)
			s.expect(h, order("north", "ann"), "401", 1)
			s.expect(h, order("north", "bob:valid"), "201", 2)
		})
	}
}

func TestFiberServesAHandlerAndItsMiddlewareAdapterIsRefused(t *testing.T) {
	s, app := openShop(t), fiber.New()
	app.Post("/handler", adaptor.HTTPHandler(s.idempotent(http.HandlerFunc(s.create))))
	app.Post("/middleware", adaptor.HTTPMiddleware(s.idempotent), func(*fiber.Ctx) error {
		t.Error("the route ran outside of the transaction")
		return nil
	})

	h := adaptor.FiberApp(app)
	s.expect(h, post("/middleware", "{}", "Idempotency-Key", "k"), "500", 0)
	testkit.Says(t, s.log.String(), "adaptor.HTTPHandler")
	s.expect(h, post("/handler", "{}", "Idempotency-Key", "k"), "200", 1)
	s.expect(h, post("/handler", "{}", "Idempotency-Key", "k"), "200 true", 1)
}

func TestWebhooksCheckTheSignatureFirstAndTakeEffectOnce(t *testing.T) {
	s, mux := openShop(t), http.NewServeMux()
	HeaderWebhook(s.app, mux, []byte("right"), http.HandlerFunc(s.create))
	BodyWebhook(s.app, mux, []byte("right"), http.HandlerFunc(s.create))
	event := func(sender, secret, id, body string) *http.Request {
		now, mac := fmt.Sprint(time.Now().Unix()), hmac.New(sha256.New, []byte(secret))
		fmt.Fprintf(mac, "%s.%s.%s", id, now, body)
		return post("/webhooks/"+sender, body, "Webhook-Id", id, "Webhook-Timestamp", now,
			"Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}

	const first, retry = `{"id":7,"cents":100,"attempt":1}`, `{"id":7,"cents":100,"attempt":2}`
	for before, c := range []struct{ sender, id string }{{"courier", "7"}, {"bank", ""}} {
		s.expect(mux, event(c.sender, "wrong", c.id, first), "401", before)
		s.expect(mux, event(c.sender, "right", c.id, first), "200", before+1)
		s.expect(mux, event(c.sender, "right", c.id, retry), "200 true", before+1)
		s.expect(mux, event(c.sender, "wrong", c.id, retry), "401", before+1)
		s.expect(mux, event(c.sender, "right", "", "{}"), "400", before+1)
	}
	s.expect(mux, event("bank", "right", "", `{"id":7,"cents":999}`), "422", 2)
}
