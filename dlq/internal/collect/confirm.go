package collect

import (
	"errors"
	"sync"
)

// errAlive means that a message stays in its queue, because a consumer may still want it.
var errAlive = errors.New("the message shows no sign of death")

// confirmOnce returns a CollectorConfig.Confirm that asks, or warns, once for each queue.
func (l *Intake) confirmOnce(confirm func(queue string) bool) func(queue string) bool {
	if confirm == nil {
		confirm = func(queue string) bool {
			l.Logger.Warn("a message shows no sign of death: check that the collector is not on a work queue, "+
				"then set CollectorConfig.Queue or Confirm", "queue", queue)
			return true
		}
	}

	var mu sync.Mutex
	answers := make(map[string]bool)

	return func(queue string) bool {
		mu.Lock()
		defer mu.Unlock()
		if _, ok := answers[queue]; !ok {
			answers[queue] = confirm(queue)
		}
		return answers[queue]
	}
}
