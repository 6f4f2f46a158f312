// Package transactions tests the transactions of handlers:
//
//   - contention_*: repositories that are right in one loop keep that loop's books. Also the warning about lost
//     updates, the cost of conflicts, and migrations that rewrite a table under load.
//   - shortcuts_*: transactions that are begun and ended by text, and their prepared statements. See ADR 8.
package transactions
