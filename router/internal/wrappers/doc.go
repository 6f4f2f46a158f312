// Package wrappers tests package port on all transports. Beside package port, these tests would put the clients of
// Kafka and Artemis into the go.sum of every service.
package wrappers
