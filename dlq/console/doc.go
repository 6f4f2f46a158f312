// Package console is the web console for operators, as an http.Handler. It shows which consumers fail, since when and why.
// Operators search, edit and redrive dead letters in it, run retries and timers, pause consumers, and resolve uncertain
// calls.
//
// [For] returns the console of one service of package [github.com/sekali-mq/sekali/router/service], and "sekali console"
// serves it for several. [New] is for a program without package service.
//
// # Access
//
// [Config.Authorize] guards every route, also the metrics. An operator can make changes, and a viewer can only read. A
// role applies to the whole console. Collecting and reading are not recorded in the audit log.
//
// Links are relative, so a proxy can add a prefix to the path. Without TLS, the proxy must pass the header Host or
// X-Forwarded-Host, with the port.
//
// # Changes
//
// A form carries what its page has shown, and an ID that the audit log stores together with the change. So it takes
// only rows that are still as shown, and takes effect once, also if it is sent to two consoles. A change continues if the
// browser leaves.
//
// "Release all" takes the first gap of up to 1,000 groups that had waited for a minute when the page was loaded. The editor
// of a letter offers a text field only for a body in UTF-8 without control characters. The page "Missing" refuses a replay
// if messages are missing that are older than those which it has compared, and names the command.
//
// # Links to pages
//
// Your own tools can link to these paths below the console's address:
//
//	key?key=TEXT                 what "sekali explain TEXT" finds, with a link to each message
//	retries, timers              what waits in the databases; add ?key= or ?text= to select one order
//	retry?id=ID, timer?id=ID     one stored retry, or one timer
//	metrics                      the health metrics, for Prometheus, which scrapes the address of --listen and not the proxy
//
// # Figures
//
// The overview has the problems of "sekali status", and a row for each queue and HTTP endpoint. With JavaScript, it
// refreshes every 5 seconds, and says when it is stale. The console also starts during an outage, and each page says what it
// could not read. The pages explain their figures, except for these:
//
//   - The totals and the graph of rates add up the messages and requests of all rows.
//   - A delay is red if the consumer is behind. It is "unknown" if the consumer does not run, or its queue is not counted.
//   - The backlog graph shows the highest depth that running instances counted in each step, and ends with the broker's
//     present count. Backlog and delay are left out where Sekali cannot count the broker's queues, as in most Watermill
//     applications.
//   - A letter's type is its AMQP type, or a usual header such as ce-type, type or Watermill's name. The body is not
//     consulted.
//   - The title is the service's name with [For]. In "sekali console", it is the chosen system, or else the first
//     database.
//
// # Limits
//
//   - Four pages read the databases at once. A further page waits for up to 15 seconds, and then answers 503.
//   - The overview is up to 15 s old. With more than 30 queues, the healthy ones share a row. At most 60 rows have graphs.
//   - A form can have 4 MiB. A page shows 64 KiB of a body, and 4 KiB of a header.
//   - A search takes at most 4 s. The page "Missing" checks each producer's latest 50,000 messages.
//   - A user name from a proxy has at most 254 bytes, no commas and no invisible characters, and is not "(null)".
//   - With several tables of dead letters, the console changes the shared table only while all inboxes answer. It finds a
//     new table within a minute.
//
// # Use without package service
//
//	page, err := console.New(letters, console.Config{
//		Broker: conn, Publisher: pub.ToQueues(), Authorize: operator,
//	})
//	...
//	defer page.Close()
//	mux.Handle("/sekali/", page)
//
// Set [Config.Outboxes] to show outboxes, too. The pages work without JavaScript.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/cli.md#web-console
package console
