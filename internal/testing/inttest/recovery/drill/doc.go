// Package drill is the disaster drill. Three services run as processes with a database each, under traffic. A database
// is restored from a backup, or the broker loses its messages, and an operator recovers with the commands of
// docs/operations/recovery.md. Its tests have the tag long:
//
//	go test -C internal/testing/inttest -tags long -v -timeout 1h ./recovery/drill -run 'Restored/rabbitmq'
package drill
