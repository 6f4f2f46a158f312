// Package recovery has the tables that outbox.Config.KeepSent needs: sent messages, subscriptions, receipts and
// restores. Together they are the component "replay". The services write them, and package restore reads them.
package recovery
