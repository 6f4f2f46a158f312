// Package blackbox tests package peek against database/sql and the drivers, which peek itself must not import.
package blackbox
