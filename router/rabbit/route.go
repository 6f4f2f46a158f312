package rabbit

// Route returns where a topic is published. The relays of an outbox compare their Topics with it. Both results are
// empty if a function of Topics panics.
func (p *Publisher) Route(topic string) (exchange, routingKey string) {
	if p.queues {
		return "", topic
	}

	_ = protect(func() error {
		exchange, routingKey = p.config.Topics.Exchange(topic), p.config.Topics.RoutingKey(topic)
		return nil
	})
	return exchange, routingKey
}
