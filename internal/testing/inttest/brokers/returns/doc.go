// Package returns checks that pauses, database outages and restarts lose nothing on a team's own quorum queues. They
// have no dead letter exchange, and RabbitMQ 4's default delivery limit, which is declared on older brokers.
// The files wayout_*_test.go check the messages that a service moves to its table, also under lower limits.
//
// The tests shorten the waits after which Sekali lets go of a delivery. To run an outage in real time instead:
//
//	go test ./brokers/returns -v -parallel 8 -timeout 2h -run RealTime -outage 70m
package returns
