// Sekali is the CLI for operators of services that use package [github.com/sekali-mq/sekali/router/service] or the
// packages below it. It shows what fails and why, redrives dead letters without processing anything twice, pauses
// consumers, resolves uncertain calls, migrates the tables, recovers from a restore, and serves the web console.
//
// It needs only the URLs of the databases and of the broker, and never prints their passwords:
//
//	export SEKALI_INBOX='stock=postgres://user:password@db/shop'
//	export SEKALI_AMQP_URL='amqp://user:password@rabbit/'
//	sekali status
//	sekali dlq redrive --queue orders.stock --dry-run
//
// It exits with one of these statuses:
//
//	0   done
//	1   failed
//	2   wrong use: nothing was done
//	3   done as far as possible, but an operator must look at the rest
//
// The [guide] shows how to connect it. The [runbook] says what to do in an incident, and the [reference] lists all commands.
// The sections below have the rules and limits that "--help" leaves out.
//
// # The configuration file
//
// The file is sekali/config.yaml in your configuration folder, which on Linux is $XDG_CONFIG_HOME or ~/.config. A system in
// it has "inboxes", with each service's DSN by name, and the keys "db", "broker", "management" and "table", which mean the
// same as the flags with those names. It needs "inboxes" or "db".
//
// Relative paths of SQLite files, of password_file, and of a broker's certificates, key and token begin at the file's
// folder. A password_file has one line in UTF-8 or UTF-16, and up to 256 KiB.
//
// A command uses the first of these sources, and refuses to mix them. With --system or --config, it ignores the variables.
//
//  1. The system in --system, or else in SEKALI_SYSTEM.
//  2. The variables, and flags with a DSN or URL.
//  3. The file's default.
//
// # Input
//
//   - A duration is written as 90d or 1h30m, with the units w, d, h, m, s and ms.
//   - A time is RFC 3339, "2026-12-24 03:00:00Z", "2h ago" or "now". A time that is stored or acted on needs a zone or
//     "ago". The --since and --until of a search, and their fields in the console, also take "2026-12-24 03:00", 2h,
//     today, yesterday and "yesterday 14:00", all in UTC. Only "offsets set --to" takes a number: epoch milliseconds.
//   - The IDs 1,234, 101,102 and mail:1,2 are refused as ambiguous: give each as its own argument. A timer's name that
//     looks like one ID is taken as the ID, with a warning.
//   - Quotation marks, spaces and invisible characters around an ID, a duration or a time are ignored. In a name, a key
//     or a header, they are kept, and a warning shows them.
//   - A queue or consumer is given by its name, or as it is printed, such as "orders (kafka)" or /kafka/orders.
//   - The file of --body or --made has up to 16 MiB. Without --raw, JSON must be valid and have at most 10,000 levels, and
//     other text must have no byte order mark.
//   - An empty filter is refused, and so is a repeated flag that takes one value.
//   - A change with --text covers 10,000 letters in each table, or more with --limit. It warns if the text matches inside a
//     longer word, and at a terminal it asks first.
//
// If a filter names an unknown consumer, queue or kind, the command exits with status 1, and prints the known names and the
// nearest one. So it does for an unknown topic that is within two letters of a known one. Any other unknown topic, lane,
// timer name or key may just have no messages now, so it gives status 0 and a warning on standard error, also with --json.
// The letters and retries of a Watermill handler are stored under the handler's name, which the message gives if you use
// the broker's name for the queue. If --consumer misses letters of poison queues whose handlers have no consumer, it names
// the flags that select them, and a redrive exits with status 3.
//
// # Output
//
// A body is shown up to 2,000 bytes, or with --body up to 1 MiB on a terminal. With --json, it is in Base64 if it is binary
// or has over a million unprintable characters. Suggested commands are quoted for bash and zsh. Completion offers a name
// that contains shell syntax, such as $ or ;, once no other such name matches.
//
// In a large backlog, "status" and "explain" stop after 5,000 rows. A partial status never says "Healthy". With --json,
// "status" has "partial": true beside a count that is a lower bound, and "explain" has a line of the kind
// "partial". Metrics, and commands that change something, use exact counts. Open dead letters, refused messages and held
// messages are always counted in full, and "explain" searches all held messages.
//
// # Status: what is a problem
//
// The page on [observability] lists the kinds of problems. These are their finer rules:
//
//   - absent also means that no process serves an endpoint that had requests within an hour.
//   - silent also means that a consumer has left its queue without a shutdown, and that its database is read-only or a
//     password has expired.
//   - stalled also means that a handler has run for twice its Deadline, that the broker blocks the instance, or on Kafka
//     that an ACL is lost or a partition is stopped.
//   - restarting lasts while the service is down, or has died within the last 2 minutes.
//   - failing counts messages, not attempts, and leaves out duplicates. If 5 of the 40 messages since the first failure wait
//     for a retry, the consumer is failing; with 5 of 400, it is not. At least 3 messages must fail, unless one has been
//     retried for 5 minutes. A failed HTTP request or an error reply of requestreply counts as a failed message. The problem
//     ends a minute after the last failure if nothing waits for a retry. For an endpoint without further requests, that
//     takes about 5 minutes. A consumer that is paused, absent or silent is not failing. The problem names the most
//     frequent error that still occurs, or else says when its error was last seen.
//   - refused_writes concerns refusals outside of a handler's run, and ends with the instance. The instance stays ready.
//   - behind compares Options.MaxDelay with the queue's depth divided by the consumer's rate, and with the time for which
//     rows of sekali_queued have been due or behind a retry. A negative MaxDelay exempts the queue from behind and from
//     backlog.
//   - backlog needs messages that have waited for 15 s. Each instance of a service counts its queues every
//     20 s. If none does, "status" watches the queue for 15 s. A backlog on the broker counts once it has lasted for 45 s,
//     so a burst is no problem.
//   - outbox_stuck begins after 1 minute instead of 5 if the relay reports an error, or if no queue takes the message. While
//     an instance runs, a missing relay counts after 10 s, and not within 30 s of another instance's shutdown. The kind also
//     covers rows of sekali_queued that nothing reads: rows that have been due for a minute, or that an aborted upgrade
//     has left to instances without package service.
//   - unread lasts until the queue is empty or has a consumer. It also covers messages that wait for a retired consumer.
//     outbox.Config.AllowUnread exempts a queue.
//   - uncounted does not concern a program that uses package service.
//
// For unread, the instance that runs the relay counts the queues of its topics every 15 s, while it sends to them or they
// have messages. Any connected client counts as a consumer. On RabbitMQ, a count can renew a queue's x-expires, which
// AllowUnread prevents. Use the broker's own alerts for what is not counted:
//
//   - queues on other brokers than RabbitMQ, ActiveMQ and Artemis;
//   - messages that bypass the outbox, or whose relay runs outside a service or a router;
//   - RabbitMQ queues behind an exchange that no given service has ever consumed, because AMQP cannot list bindings.
//
// The search for missing messages stops after 10 s, or 1.5 s with more than 10 queues, and says so. A longer --timeout
// extends that time in proportion.
//
// With more than 10 queues, --watch and the console look for missing messages and new .unstorable queues only every 30 s.
//
// # Status: rates and rare words
//
// Rates come from the history in the database, which has counts by the minute for an hour, and by 15 minutes for a day. A
// rate covers the last one to two minutes. Instances write their counts every 10 s, so a killed instance loses its last
// counts, and a lost reply to COMMIT doubles them. Processed counts the messages and HTTP requests that were committed or
// deliberately skipped. Failed counts failed attempts and conflicts, but no waits, pauses or shutdowns. Dead letters count
// once they are confirmed.
//
//   - Rates of "?" mean that there is no history, as with old tables, old instances or Redis. Stalls then go unseen, and 10
//     waiting retries count as failing.
//   - In an error, "#" replaces IDs, numbers and quoted values. Error codes and durations stay, and so do the topics, types
//     and fields that Sekali's own errors name.
//   - The queues of another virtual host show "?". Run "status" once for each virtual host.
//   - The headline is "No known problems" instead of "Healthy" if something could not be read.
//   - "waiting" is the problem stalled, with "planned" in its JSON. "handing-back" and "handed-back" are the problem paused,
//     with "hand_back" in its JSON.
//   - "unused" is an endpoint without a process and without recent requests, or a job of Once between its runs.
//   - A notice lasts until its instance ends. Neither a notice nor a consumer in observe mode is a problem, so they do
//     not change the exit status.
//   - A consumer without Sekali has a row only while one of its letters is in the table.
//
// "status" reports a removed HTTP endpoint for an hour, and a removed job never, so these need retiring only if they are
// paused.
//
// # Status: silent instances
//
// Each instance writes a heartbeat to the database when it starts, and then every 10 s. Without package service, the first
// heartbeat comes 2 s after the consumer has registered. After 15 s without one, "status" marks the instance as overdue, or
// drops it from the list if it has a successor. After 30 s without a heartbeat or a shutdown, the instance is silent. An
// instance that has lost only its broker still sends heartbeats, and reports itself as stalled.
//
// A silent instance was killed, or it runs and cannot reach the database. If it runs, it can keep its prefetched messages,
// its partitions on Kafka or its message groups on Artemis. WAITING then ends with "+", and the JSON has "holds_prefetched".
// The database shows both cases alike, so "status" uses two more facts.
//
// The instance is connected if the broker has more consumers of its queue than instances send heartbeats. Without the
// broker's URL, that number comes from the latest count of a running instance, which can take until 100 s after the last
// heartbeat. The instance is replaced if another one has started since its last heartbeat, or up to 5 minutes before, as in
// a rolling deploy. The times in this table count from the last heartbeat:
//
//	connected         replaced  the instance is reported
//	yes               no        as the problem silent_instance, for up to a day
//	yes               yes       under "Not known", so the headline is not "Healthy"
//	not known         no        as the problem for 2 minutes, then under "Not known"
//	no                no        as the problem for 2 minutes, then in a notice
//	no, or not known  yes       under "Not known" for 2 minutes, if retries or a backlog may wait for its locks
//
// In the three middle rows, the report ends after 15 minutes. Until then, it is a problem whenever the queue has had a
// backlog for 45 s.
//
// "status" cannot tell which of the broker's consumers is whose, so it may blame a killed instance for another program that
// reads the same queue. With one of Watermill's subscribers, or with neither package service nor a broker URL, it cannot see
// whether an instance is connected, so an instance that is cut off can go unreported once another one has started. Without
// package service, call Inbox.Ended at the shutdown, or a scale-down looks like a kill, and is a problem for 90 s.
//
// # Status: queues with lanes
//
// On RabbitMQ, one instance at a time reads a queue with Options.Lane. "status" names it. The others stand by, and are
// healthy. In JSON, the queue's instances have the field reads or stands_by. If no instance reads the queue, as in a deploy
// or for 10 s after a kill, "status" waits 15 s for a standby before it reports the consumer as absent. A silent instance
// counts as disconnected after 2 minutes without a stall.
//
// A program without Options.Lane that reads such a queue makes the consumer stalled. That takes a minute if all instances
// stand by, and seconds if the program reads beside the active instance.
//
// # Status: background jobs
//
// A job is job_failing when it has failed repeatedly for 5 s or more, while the database accepted its instance's heartbeat.
// So neither one failure nor a database outage counts, and Ready is not affected. The problem ends with the job's next
// success, which can take a while for a slow purge. After a restart, it returns within a minute if the job still fails. The
// label part of the metric sekali_problems names the job:
//
//	purge           purge of claims, HTTP responses, closed letters, finished calls and receipts
//	sent_purge      purge of sent events
//	history_purge   purge of old heartbeats
//	collector       collector of dead letters
//	redrives        taking over redrives from the CLI
//	outbox          relay, with its lease and timers
//	held_messages   release of the held messages of ordered groups
//	lane_repair     repair of stored retries
//	held_lanes      opening of held lanes
//	receipts        writing of receipts
//	failover_check  check for lost commits
//	crash_marks     marks that count crashes
//
// Other failures in the background show differently:
//
//   - If the relay fails while events wait, the problem is outbox_stuck, and Ready fails after 12 s.
//   - The problem is stalled, and Ready fails, if an instance cannot poll or lease stored retries, save Kafka's positions,
//     hand a topic back, reconnect, or declare a deleted queue again.
//   - The problem is stopped, and Ready fails, if an instance cannot read its consumer's pause and mode, or the phase of a
//     recovery.
//   - If the counts of backlogs or unread queues fail, "status" shows them as not counted.
//
// The check for lost commits records a loss as "lost-commits" in the audit log. The problem is then recovering with
// KeepSent, and otherwise missing, for each consumer of the database. With KeepSent, an instance starts no work after an
// outage of 1.5 s or more until it has checked. An instance that has lost no commit of its own obeys the hold within 1.5 s,
// but runs that were already waiting for a connection can still commit. A purge, "sekali inbox forget", a rename and a
// declared restore are no loss. Deleting a claim of the last hour with SQL can count as one, also in your tests, unless you
// move the horizon first.
//
// # Searching for a text
//
// "sekali explain" and the console's search box look for a text in keys, IDs, names of timers and lanes, errors, the values
// of headers and the first 64 KiB of bodies. They ignore case, and also read compressed and UTF-16 bodies and the escapes of
// JSON and forms. They search dead letters of every state, stored retries, timers, unsent, set-aside and kept events, and
// the keys and details in the audit log. They do not search secrets, claims, held messages of ordered groups, or the broker.
// The letters of older releases are searched without an index.
//
// For each kind of message, the answer has up to 20 matches of the whole word and 5 others, or 200 of each with --full. A
// match inside a longer word, number, email address or UUID is listed apart, and in the CLI only with --full or --json, or
// if nothing else was found. The answer names each limit that it has reached. It also counts the bodies that are binary or
// contain Base64, because the text may be in them in another form. With --json, a match is a line of the kind "match", and a
// limit is a line of the kind "omitted".
//
// The history of an order finds a claim by the first part of its key at the same cost among any number of claims. A later
// part than the second needs --full, which reads all claims, and so does a PostgreSQL table without COLLATE "C". In Redis,
// only whole keys are found. "sekali erase" ignores these matches.
//
// For a lane, "explain" shows the first 20 messages. If the lane's name is no key, it also searches the open dead letters
// for that value of Options.Lane. A timer that an operator has cancelled is found in the audit log by its name, event ID,
// correlation ID or causing key, but not by its body. A handler's Cancel leaves no record.
//
// # Stored retries and timers
//
// "sekali retries" and "sekali timers" work on the tables sekali_queued and sekali_outbox_later. "run" changes nothing for a
// message that is already due or running. "cancel" also works during a recovery. A change and its audit entry commit
// together, so a restore of the database undoes both. The CLI cannot tell a sent timer from a timer that a handler has
// cancelled.
//
// "list" counts up to 100 messages behind a retry, and "show" up to 5,000. Retries in the outbox share their index with the
// timers, so a list becomes a slow search if more than 1,000 of each wait there. --consumer and --queue are also slow among
// that many retries, and so is a --name that as many timers share.
//
// For a service, "status" adds what is left in RabbitMQ's old retry queues. It finds them while the dead letter
// queue exists, and those with the default delays also while the longest of them does. So delete these two queues last. Once
// they are gone, RabbitMQ logs each request for them.
//
// # Who sends a redrive
//
// A service sends its own redrives. The CLI then needs that service's database, and one instance must handle all of the
// run's queues. If that instance shuts down, another continues within a second, and if it dies, after about 10 s.
// Interrupting the CLI pauses such a run, but killing the CLI does not. In both cases, --resume follows the run again.
//
// If the CLI was killed before an instance took its run, "status" names the waiting run. A new redrive of the queue pauses
// that run once it has waited for 10 s.
//
// The CLI and its console send dead letters themselves to ActiveMQ if they have its URL, and to a consumer on RabbitMQ that
// is not part of a service. Redrive the letters of such a consumer separately from a service's letters.
//
// On RabbitMQ, a running service sends the letters of its consumers, even beside a hand-wired instance of an earlier release. If
// no service runs, the latest start decides who sends.
//
// "sekali dlq collect" takes all dead letters from RabbitMQ and ActiveMQ. From Artemis it takes the broker's own letters and
// the unstorable letters, and from Kafka only the unstorable letters. On other brokers, only the service collects and
// counts, and only its own console shows uncollected letters.
//
// Only the service can run a KeyFunc, so redrive its letters without a key without --ramp. A letter in which the function
// still finds no key comes back, and needs "--verdict unknown --as-new".
//
// # Login proxies
//
// The [guide] configures nginx for "sekali console". According to their source code and manuals, other proxies have these
// values for --user-header and --groups-header:
//
//   - oauth2-proxy, as the reverse proxy, has X-Forwarded-Email and X-Forwarded-Groups. It sends the secret with
//     injectRequestHeaders of --alpha-config.
//   - Authelia has Remote-User and Remote-Groups, if your proxy copies them from its response. Your proxy also sends the
//     secret.
//   - Pomerium, with pass_identity_headers and jwt_claims_headers, has X-Pomerium-Claim-Email and X-Pomerium-Claim-Groups.
//     It sends the secret with set_request_headers.
//
// # Copies of a database
//
// To tell a failover from a copy, each service remembers its last 12 database servers and broker nodes. It records a
// failover within five minutes, also without a restart. A service with a new Name is compared with the other services of
// the database. "sekali recover" never decides about a copy by itself, because a drill runs on a real copy.
//
// # Several tables of dead letters
//
// No transaction spans two tables of dead letters, so repeat a command after a crash. The shared table is the table of --db.
//
//   - An ID without its table's name means the shared table's letter, or must be unique.
//   - JSON adds the fields "in" and "ref". Outside the shared table, "id" has the value of "ref".
//   - --in NAME selects that inbox's table and the shared table.
//   - If a table cannot be read, lists exit with status 1, "count" prints no number, and changes by filter are refused.
//   - The --limit of a change is spent on the shared table first, and counts anew in a repeated command.
//   - "redrive --as-new" is refused while another table has an open letter of the message, and with --in shared.
//   - With --db, the changes of "outbox" and "calls" without IDs cover only that database. "outbox relay" and "calls
//     resolve" take one database.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/cli.md
// [runbook]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/runbook.md
// [reference]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/cli.md
// [observability]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md#problems
package main
