// Package visit lets the CLI tell the web console which system a request is about, and under which path.
package visit
