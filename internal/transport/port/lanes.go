package port

import (
	"sync"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// LaneRisks is embedded by a transport whose broker can reorder the lanes of some queues. The transport does not know
// whether a consumer relies on that order.
type LaneRisks struct{ byQueue sync.Map }

func (r *LaneRisks) laneRisks() *LaneRisks { return r }

// SetLaneRisk records what can reorder the lanes of a queue, with the fix. An empty text means nothing.
func SetLaneRisk(r *LaneRisks, queue, text string) { r.byQueue.Store(queue, text) }

// TakeLaneRisk returns each recorded text once, and otherwise "".
func TakeLaneRisk(b broker.Broker, queue string) string {
	transport, ok := b.(interface{ laneRisks() *LaneRisks })
	if !ok {
		return ""
	}
	value, _ := transport.laneRisks().byQueue.LoadAndDelete(queue)
	text, _ := value.(string)

	return text
}
