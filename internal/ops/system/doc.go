// Package system describes what an operator can reach: the databases of services, the tables of dead letters, and a
// broker. It also reads all tables as one. What cannot be checked is an [Unknown], never healthy.
package system
