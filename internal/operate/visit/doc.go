// Package visit lets the CLI and package service tell the web console who makes a request, and which system it shows.
package visit
