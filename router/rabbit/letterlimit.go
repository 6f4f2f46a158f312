package rabbit

import (
	"context"

	"github.com/sekali-mq/sekali/internal/transport/port"
)

// letterLimits implements port.LetterLimits.
type letterLimits struct{ conn *Connection }

var _ port.LetterLimits = letterLimits{}

// LimitHint names the policy that removes the delivery limit of a dead letter queue, if a killed reader could lose
// letters to it. AMQP does not show whether the queue has that policy already.
func (l letterLimits) LimitHint(ctx context.Context, queue string) string {
	link := l.conn.consume
	conn, err := link.get(ctx)
	if err != nil || !keepsCounts(conn) {
		return ""
	}
	declared, err := link.readDeclaration(ctx, queue)
	if err != nil || !declared.mayDropAtLimit() {
		return ""
	}

	info := queueInfo{Name: queue, Arguments: queueSettings(declared.quorum), server: 4, vhost: l.conn.vhost}
	return "unless a policy has removed its delivery limit, a reader that is killed loses the letters it holds " +
		"that died of such a limit: " + info.withoutLimit()
}

// SurvivesKill implements port.LetterLimits. Before RabbitMQ 4.3, a letter begins with no returns, and the careful start
// protects it from repeated kills unless the limit is low.
func (l letterLimits) SurvivesKill(ctx context.Context, queue string) bool {
	link := l.conn.consume
	conn, err := link.get(ctx)
	if err != nil {
		return false
	}
	declared, err := link.readDeclaration(ctx, queue)
	if err != nil {
		return false
	}

	mayBeAtLimit := keepsCounts(conn) || declared.hasLowLimit()

	return !mayBeAtLimit || !declared.mayDropAtLimit()
}

// mayDropAtLimit reports whether the queue may have a delivery limit, and no dead letter exchange. From RabbitMQ 4 on,
// a quorum queue has a limit by default.
func (d declaration) mayDropAtLimit() bool {
	if d.hidden {
		return true
	}
	limit, _ := d.deliveryLimit()
	_, routed := d.quorum["x-dead-letter-exchange"]
	return d.quorum != nil && limit >= 0 && limit < unlimited && !routed
}

// hintAtLimit logs the LimitHint of the subscription's queue, once for each connection.
func (s *subscription) hintAtLimit(ctx context.Context) {
	conn := s.owner.conn
	if !conn.hinted.First(s.queue) {
		return
	}
	if hint := (letterLimits{conn}).LimitHint(ctx, s.queue); hint != "" {
		s.log.InfoContext(ctx, "check the dead letter queue: "+hint)
	}
}
