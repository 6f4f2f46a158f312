package sqldb

// ResponsesTable belongs to package responses. The inbox purges and renames its rows with their claims.
const ResponsesTable = "sekali_responses"
