// Package dashboard runs a real Prometheus for examples and tests, asks it what the dashboard of docs/dashboards asks, and
// draws the answers.
package dashboard
