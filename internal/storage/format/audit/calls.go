package audit

// ActionCallResolve is an operator's decision about an uncertain call. Readers compare whole details.
const ActionCallResolve = "calls resolve"
