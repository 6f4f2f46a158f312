// Package shoptest runs examples/shop as processes on PostgreSQL and RabbitMQ, under kills and cut connections.
package shoptest
