// Package waiting has the rules with which the CLI and the web console list, open and change stored retries and timers.
//
// A stored retry is a row of sekali_queued, or a row of sekali_outbox_later with the name of retries. A timer is any
// other row of sekali_outbox_later. The messages in RabbitMQ's old retry queues cannot be listed.
//
// Lists are in the order of due times, and messages that wait behind another come last. Indexes find a queue, a lane and
// a timer's name. A search for anything else reads rows until its budget ends, and says where it has stopped.
//
// A change locks its row, decides, and writes the audit log in one transaction. It never sends or runs a message: it
// changes a due time or deletes a timer, and the service does the rest. So a change cannot double an effect.
//
// Errors that an operator can fix are a system.RefusalError. Errors and headers are masked, but all texts can have
// control characters and markup.
package waiting
