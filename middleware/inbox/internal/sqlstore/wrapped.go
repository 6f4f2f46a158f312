package sqlstore

import "database/sql/driver"

// WrappedConn is the connection of a driver that wraps another one, such as otelsql.
type WrappedConn interface {
	Raw() driver.Conn
}
