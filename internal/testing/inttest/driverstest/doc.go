// Package driverstest runs Sekali on third-party drivers of database/sql, and behind wrappers that add tracing.
package driverstest
