package history

// Setback is why the relay of an outbox could not send.
type Setback struct {
	// Topic is empty if the error concerns all, as one of the database does.
	Topic string `json:"topic,omitempty"`
	// Text is the last error, without secrets.
	Text string `json:"text"`
}
