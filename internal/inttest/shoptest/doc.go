// Package shoptest runs examples/shop as processes on PostgreSQL and each broker, under kills and cut connections.
package shoptest
