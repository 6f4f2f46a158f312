// Package observetest checks metrics, traces, the dashboard and the alerts on a running service.
package observetest
