// Package cqrs has tests of Watermill's cqrs processors inside of middleware.Stack, with an
// in-process broker and a SQLite inbox. They also show what the settings of the processors do
// that hide errors.
package cqrs
