package endpoint

import (
	"encoding/json"
	"net/http"
)

// problem is an error response of the middleware itself, in the form of RFC 9457.
type problem struct {
	Type   string `json:"type,omitempty"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
}

func newProblem(status int, title, detail string) *problem {
	return &problem{Title: title, Status: status, Detail: detail}
}

var (
	noKey = newProblem(http.StatusBadRequest, "Missing Idempotency-Key",
		"Send a unique value, such as a UUID, in the header Idempotency-Key. Send the same value with each retry.")
	badKey = newProblem(http.StatusBadRequest, "Malformed Idempotency-Key",
		"Send one key of 1 to 255 printable ASCII characters, bare or in double quotes.")
	badBody = newProblem(http.StatusBadRequest, "Incomplete request body",
		"The body could not be read, and nothing was done. Send the request again.")
	noCaller = newProblem(http.StatusForbidden, "Unknown caller",
		"An Idempotency-Key belongs to a caller, and this request names none. Authenticate it.")
	inFlight = newProblem(http.StatusConflict, "Request in progress",
		"Another request with this Idempotency-Key has not finished. Retry with the same key to get its response.")
	gone = newProblem(http.StatusGone, "Response no longer available",
		"The request with this Idempotency-Key was processed, but its response was deleted. Do not send it again.")
	tooLarge = newProblem(http.StatusRequestEntityTooLarge, "Request body too large",
		"The body exceeds the limit of this endpoint, and nothing was done.")
	keyReused = newProblem(http.StatusUnprocessableEntity, "Idempotency-Key reused",
		"This key was used with another method, path, query or body. Use a new key for a new request.")
	broken = newProblem(http.StatusInternalServerError, "Request failed",
		"The server could not complete the request. If you retry it, use the same Idempotency-Key.")
	unknown = newProblem(http.StatusInternalServerError, "Outcome unknown",
		"The request may have taken effect. It had no Idempotency-Key, so check before you send it again.")
	unavailable = newProblem(http.StatusServiceUnavailable, "Temporarily unavailable",
		"The request may not have been processed. Retry with the same Idempotency-Key.")
)

func (m *middleware) refuse(w http.ResponseWriter, p *problem) {
	w.Header().Set("Content-Type", "application/problem+json")
	if p == inFlight || p == unavailable {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(p.Status)

	typed := *p
	typed.Type = m.ProblemType
	_ = json.NewEncoder(w).Encode(typed) //nolint:errchkjson // the client is gone
}
