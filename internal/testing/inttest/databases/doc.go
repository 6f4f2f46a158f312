// Package databases tests how a service uses its database:
//
//   - drivers_*: third-party drivers of database/sql, and wrappers that add tracing.
//   - settings_*: common settings and publisher wrappers. Each must work, or be refused at the start.
//   - citus_*: sharded business tables on a Citus cluster that the environment provides.
//   - endpoint_*: idempotent HTTP requests while the database fails.
//   - idle_*: an idle service makes few round trips, and still notices work.
//   - loss_*: a service notices lost commits, and takes nothing else for a loss. These tests delete claims behind
//     the service's back; recovery/failover loses them on real servers.
//
// # Citus
//
// Citus 13.2.2 was tested on PostgreSQL 15 with RabbitMQ 4.2.5, through duplicates, killed instances, a worker's crash and a
// redrive. No make target installs it. Its tests skip unless you provide three servers that preload citus, with ports and a
// superuser in their URLs:
//
//	export SEKALI_CITUS_URLS="$COORDINATOR_URL $WORKER1_URL $WORKER2_URL"
//	export SEKALI_CITUS_RESTART='docker kill worker1 && sleep 4 && docker start worker1' # or any other shell command
//	go -C internal/testing/inttest test -tags long ./databases -run Citus
package databases
