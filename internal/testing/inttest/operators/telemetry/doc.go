// Package telemetry checks metrics, traces, the dashboard and the alerts on a running service.
package telemetry
