package port

import (
	"sync"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// LaneWarner is the optional interface of a transport whose broker can reorder the lanes of some queues. The transport
// does not know whether a consumer relies on that order.
type LaneWarner interface {
	// TakeLaneRisk returns what can reorder the lanes of a queue, with the fix. It returns each text once, and otherwise "".
	TakeLaneRisk(queue string) string
}

// LaneRisks is a LaneWarner. The zero value knows no risk.
type LaneRisks struct{ byQueue sync.Map }

// Set records the risk of a queue. An empty text means none.
func (r *LaneRisks) Set(queue, text string) { r.byQueue.Store(queue, text) }

// TakeLaneRisk implements LaneWarner.
func (r *LaneRisks) TakeLaneRisk(queue string) string {
	value, _ := r.byQueue.LoadAndDelete(queue)
	text, _ := value.(string)

	return text
}

// LaneWarnerOf never returns nil.
func LaneWarnerOf(b broker.Broker) LaneWarner {
	if warner, ok := broker.As[LaneWarner](b); ok {
		return warner
	}

	return new(LaneRisks)
}
