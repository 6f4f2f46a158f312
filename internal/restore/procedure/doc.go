// Package procedure guides an operator through the steps of "sekali recover".
package procedure
