// Package source opens the databases that an operator names, and explains errors of databases and
// of the broker in one sentence with the fix. Its texts contain nothing of a connection string but
// the address.
package source
