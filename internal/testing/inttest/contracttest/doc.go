// Package contracttest runs one service, as processes on PostgreSQL, on each broker: through all its features, and through
// a storm of kills, an outage of the broker and a redrive. Its tests have the tag long:
//
//	go test -C internal/testing/inttest -tags long -v -timeout 1h ./contracttest -run 'Storm/nats'
package contracttest
