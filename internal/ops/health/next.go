package health

import (
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
)

// next returns the next step for the end of a problem. Only the CLI prints it, because the web console has a link.
func next(format string, args ...any) advice.Text {
	return advice.Variant("", advice.CLI, advice.Textf("; %s", advice.Textf(format, args...)))
}

// nextWhileDown returns the next step for a consumer that does not run, and whose cause is not known.
func nextWhileDown(q queues.Queue) advice.Text {
	if q.MoveTo != "" {
		return advice.Textf("; it reads queue %q now, so move the messages that still wait here to that queue", q.MoveTo)
	}

	if hasLeftItsQueue(q) {
		return next("an instance has just sent a heartbeat, so look in its log why it does not read the queue")
	}

	switch q.State {
	case dlq.PausedByOperator:
		resume := next("its messages wait until you run %s", advice.Resume.With(q.Consumer).Why())
		if q.HoldsPrefetched() {
			return advice.Textf("; its %s%s", queues.PrefetchedAdvice, resume)
		}
		return resume
	case dlq.Silent:
		return next("it sends no heartbeat, so check that its service runs and reaches the database")
	default:
		return next("nothing reads its queue, so start its service, or look for the cause in its log")
	}
}
