// Package failover runs two instances of a service on clusters of RabbitMQ, PostgreSQL and Galera, and makes nodes
// fail. It measures how long work stalls, and checks that no effect is lost or doubled.
//
// It needs Linux and the build tag "cluster": run "make test-cluster". Each test starts its own cluster, so none of
// them may be parallel.
package failover
