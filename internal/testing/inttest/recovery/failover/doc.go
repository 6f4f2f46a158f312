// Package failover runs two instances of a service on clusters of RabbitMQ, PostgreSQL and Galera, and makes nodes
// fail. It measures how long work stalls, and checks that no effect is lost or doubled. It also replaces
// PostgreSQL by base backups and by pg_upgrade, under a running service and a stopped one.
//
// It needs Linux and the build tag "cluster": run "make test-cluster". Each test starts its own cluster, so none of
// them may be parallel.
//
// # Failover times
//
// The instances have default settings and take up to 10 orders a second, with all nodes on one busy 2-core machine. Each
// fault is applied once. The table shows the longest time without progress, in seconds, of the handlers and of the outbox
// relay. The plain client uses only the drivers, and changes nodes after an error or after 3 s. "-" was not measured.
//
//	fault                                                             handlers  relay  plain client
//	RabbitMQ 4.2.5, three nodes
//	  leader killed                                                   0.5       0.5    0.4
//	  rolling restart                                                 1.1       0.5    0.4
//	  password rotated, connections closed                            1.0       0.3    unaffected
//	  leader frozen                                                   15.4      15.3   12.5
//	  with Options.Lane: the reader's node killed                     7         -      -
//	  with Options.Lane: that node frozen, until net_ticktime ends    80        -      -
//	PostgreSQL 15 behind PgBouncer
//	  primary killed                                                  1.6       1.6    1.1
//	  primary read-only                                               0.7       0.7    0.2
//	  primary frozen                                                  2.7       2.7    1.2
//	PostgreSQL 15, two hosts in the URL
//	  primary killed                                                  1.7       1.7    0.1
//	  primary read-only                                               2.3       2.2    0.1
//	  primary frozen                                                  10.9      6.9    0.1
//	PostgreSQL 15
//	  a frozen instance locks a row that all handlers need            62.1      58.2   0.3 (another row)
//	MariaDB 10.11, Galera 26.4
//	  one of three writers killed                                     7.3       7.4    6.7
//	two shards
//	  the other shard's database stopped                              0.1       0.1    0.1
//
// PostgreSQL's failovers cover pgx and lib/pq, and count from the promotion, 3 s after the fault. At full load, a frozen
// primary can stall all handlers until their Deadline.
//
// With Options.Lane, each of the three RabbitMQ nodes is killed and frozen in turn, under a queue of Sekali's, which has a
// single active consumer.
//
// On Galera, up to 18 of 600 consecutive commits on changing nodes were out of order without wsrep_sync_wait=7, and none
// with it.
package failover
