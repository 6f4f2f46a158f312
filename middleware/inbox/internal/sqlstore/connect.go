package sqlstore

import (
	"database/sql"
	"fmt"
	"regexp"
	"slices"
)

var isDriverName = regexp.MustCompile(`^[\w.+-]*$`)

// OpenPool is sql.Open for the Connect of a store. Its errors never quote the address, or what the driver says about it:
// in a malformed address, no one can tell which part is the password. form shows the user a correct address, and imports
// names the drivers.
func OpenPool(driverName, address, form, imports string) (*sql.DB, error) {
	switch {
	case !isDriverName.MatchString(driverName):
		return nil, fmt.Errorf("the first argument is no driver's name: import %s, and pass that name before the address", imports)
	case !slices.Contains(sql.Drivers(), driverName):
		return nil, fmt.Errorf("the driver %q is not registered: import %s", driverName, imports)
	case address == "":
		return nil, fmt.Errorf("the database's address is empty: pass one such as %s", form)
	}

	db, err := sql.Open(driverName, address)
	if err != nil {
		return nil, fmt.Errorf("the driver %q cannot read the database's address: check its parameters, and write it as %s", driverName, form)
	}
	return db, nil
}
