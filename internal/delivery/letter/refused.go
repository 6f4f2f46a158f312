package letter

import "time"

// Refused is an outbox message that the broker refused, with the start of its body. It is declared here so that the
// console does not link the outbox's database drivers.
type Refused struct {
	ID                           int64
	Topic, EventID, Reason, Body string
	RefusedAt                    time.Time
}
