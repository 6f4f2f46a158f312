package responses

import (
	"encoding/json"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Event is a message that a handler has returned or published behind the middleware of release 44de440e. That middleware
// stored the events of a run with its claim, and sent them after the commit, and again for each duplicate. So a row does not
// record whether its events were sent.
type Event struct {
	// Returned says that the handler has returned it. Otherwise it is for Topic of the named Publisher.
	Returned  bool   `json:"returned"`
	Publisher string `json:"publisher"`
	Topic     string `json:"topic"`

	UUID     string            `json:"uuid"`
	Metadata map[string][]byte `json:"metadata"` // a value need not be UTF-8
	Payload  []byte            `json:"payload"`
}

// Events decodes the body of such a row.
func Events(body []byte) (events []Event, err error) {
	err = json.Unmarshal(body, &events)
	return events, err
}

// Delete returns the statement that deletes the row of a claim. key is in stored form.
func Delete(d *sqldb.Dialect, consumer, key string) (statement string, args []any) {
	return d.Compose("DELETE FROM "+sqldb.ResponsesTable+" WHERE message_key = ? AND consumer = ?", sqldb.UTF8(key), sqldb.UTF8(consumer))
}
