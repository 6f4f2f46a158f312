package visit

import (
	"net/http"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Visit is what the program around the console knows of one request. An empty field leaves it to the console's Config.
type Visit struct {
	System *system.System
	Memory *health.Memory // belongs to System
	Base   string         // the console's path in the browser, with its last slash
}

// Entry returns the console's handler for one request. A console.Handler embeds an Entry, to keep Visit out of its API.
type Entry func(Visit) http.Handler

func (e Entry) enter(v Visit) http.Handler { return e(v) }

type entered interface{ enter(Visit) http.Handler }

// Console returns the handler with which a *console.Handler serves one request.
func Console(console entered, v Visit) http.Handler { return console.enter(v) }
