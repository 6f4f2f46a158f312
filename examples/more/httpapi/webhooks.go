package httpapi

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// HeaderWebhook adds a webhook whose sender names each event in a header.
func HeaderWebhook(app *service.App, mux *http.ServeMux, secret []byte, delivered http.Handler) {
	once := app.Idempotent(service.EndpointConfig{
		Caller:      func(*http.Request) string { return "courier" },
		Key:         "header:Webhook-Id",
		Fingerprint: func(*http.Request, []byte) []byte { return nil }, // the ID alone decides
	})
	mux.Handle("POST /webhooks/courier", signed(secret, once(delivered)))
}

// BodyWebhook adds a webhook whose body has the ID, the data, and a number that changes with each attempt.
func BodyWebhook(app *service.App, mux *http.ServeMux, secret []byte, paid http.Handler) {
	once := app.Idempotent(service.EndpointConfig{
		Caller: func(*http.Request) string { return "bank" },
		Key:    "json:/id",
		Fingerprint: func(_ *http.Request, body []byte) []byte {
			var event struct {
				Cents json.Number `json:"cents"`
			}
			if json.Unmarshal(body, &event) != nil {
				return body
			}
			return []byte(event.Cents)
		},
	})
	mux.Handle("POST /webhooks/bank", signed(secret, once(paid)))
}

// signed admits requests with a valid signature, and gives next the body again.
func signed(secret []byte, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
		if err != nil || !verify(secret, r.Header, body) {
			http.Error(w, "invalid signature", http.StatusUnauthorized)
			return
		}

		r.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, r)
	})
}

// verify checks an HMAC of the ID, a recent time and the body. Put the check of your sender's library here.
func verify(secret []byte, h http.Header, body []byte) bool {
	sent, err := strconv.ParseInt(h.Get("Webhook-Timestamp"), 10, 64)
	if err != nil || time.Since(time.Unix(sent, 0)).Abs() > 5*time.Minute {
		return false
	}

	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "%s.%d.%s", h.Get("Webhook-Id"), sent, body)
	want := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))

	return slices.ContainsFunc(strings.Fields(h.Get("Webhook-Signature")), func(got string) bool {
		return hmac.Equal([]byte(got), []byte(want))
	})
}
