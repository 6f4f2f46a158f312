// Package brokers tests transports on real brokers, behind a proxy that breaks the network:
//
//   - rabbit_*: router/rabbit under faults, in Watermill's suite, and beside watermill-amqp.
//   - start_*: Start and Stop of package service during an outage.
package brokers
