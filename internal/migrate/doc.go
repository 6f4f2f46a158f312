// Package migrate creates and upgrades the tables of a component: inbox, outbox, calls or dlq.
//
// The catalog of the database decides what is due, so it does not matter whether Migrate, a
// migration tool or a killed process made the tables. The table sekali_schema records each
// component's version and the oldest reader that it allows: a release refuses tables that are too
// new for it.
//
// To change a table, add a file such as 0007_v3_what.sql for each dialect, with statements of these
// forms, each ending in a semicolon at the end of a line:
//
//	CREATE TABLE IF NOT EXISTS name (...);
//	CREATE INDEX [IF NOT EXISTS] name ON table (...);
//	ALTER TABLE name ADD COLUMN column type;
//
// Code must work without such an addition (see State.Catalog), and older releases must work with it.
package migrate
