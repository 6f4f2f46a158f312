package sqldb

// ResponsesTable belongs to package endpoint. The inbox purges and renames its rows with their claims.
const ResponsesTable = "sekali_responses"
