// Package settingstest runs the inbox, the outbox, calls and dead letters with the settings and the publisher
// wrappers that services commonly have. Each of them must work, or be refused at the start.
package settingstest
