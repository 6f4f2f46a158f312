package watermillcheck

import (
	"fmt"
	"reflect"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// checkChannelPool warns of an AMQP publisher that is needlessly slow, and refuses one that lanes could stop.
//
// watermill-amqp drops a pooled channel that it fails to reopen, and waits forever once the pool is empty. One broken
// connection can cost a channel for each call that runs at that time.
func checkChannelPool(r reporter, publisher reflect.Value, sendLanes int) {
	size := peek.AMQPChannelPoolSize.Of(publisher)
	if stockType(publisher) != "amqp.Publisher" || !size.CanInt() {
		return
	}

	const fix = "set Publish.ChannelPoolSize to 64 in its amqp.Config"
	switch channels := size.Int(); {
	case channels == 0 && sendLanes == 0:
		r.warn("without a channel pool, watermill-amqp takes four round trips for each event, and the outbox can fall behind: " + fix)
	case channels > 0 && channels <= int64(sendLanes):
		r.refuse(fmt.Sprintf("SendLane sends %d events at once, so a broken connection could empty the channel pool for good: %s",
			sendLanes, fix))
	}
}
