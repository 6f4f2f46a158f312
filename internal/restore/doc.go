// Package restore finds and repairs what a restored database or a lost broker lacks. Its operations share one
// comparison of the producers' sent messages with a consumer's tables. [Reconcile] reports the missing messages,
// [Replay] sends them again, [ReleaseGroups] gives up the numbers that ordered groups will never get, and [Recover]
// guides an operator through all steps. The names of the files begin with their operation.
package restore
