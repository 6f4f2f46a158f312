// Package ledgers describes and resolves the uncertain calls in call ledgers, and finds their dead letters.
package ledgers
