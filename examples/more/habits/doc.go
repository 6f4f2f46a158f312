// Package habits tests Inbox.DB with what repositories commonly do. Each habit must give the same rows as on a plain
// pool, or be refused and leave none.
package habits
