package repositories

import (
	"context"
	"database/sql"
	"errors"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

// GORM is a repository on GORM.
type GORM struct{ db *gorm.DB }

// NewGORM returns a repository on db.
func NewGORM(db *sql.DB) (GORM, error) {
	g, err := gorm.Open(postgres.New(postgres.Config{Conn: db}), &gorm.Config{})
	return GORM{g}, err
}

type gormStock struct {
	Item string `gorm:"primaryKey"`
	N    int64
}

type gormSale struct {
	OrderID int64
	Item    string
}

type gormGift struct{ OrderID int64 }

// TableName is GORM's way to name the table of a model.
func (gormStock) TableName() string { return "stock" }

// TableName is GORM's way to name the table of a model.
func (gormSale) TableName() string { return "sales" }

// TableName is GORM's way to name the table of a model.
func (gormGift) TableName() string { return "gifts" }

var errNoGift = errors.New("no gift this time")

// Sell records an order.
func (g GORM) Sell(ctx context.Context, o Order) error {
	return g.db.WithContext(ctx).Transaction(func(tx *gorm.DB) error { return gormSell(tx, o) })
}

func gormSell(tx *gorm.DB, o Order) error {
	if err := tx.Model(&gormStock{}).Where("item = ?", o.Item).UpdateColumn("n", gorm.Expr("n - 1")).Error; err != nil {
		return err
	}
	if err := tx.Create(&gormSale{OrderID: o.ID, Item: o.Item}).Error; err != nil {
		return err
	}

	err := tx.Transaction(func(tx *gorm.DB) error {
		if err := tx.Create(&gormGift{OrderID: o.ID}).Error; err != nil {
			return err
		}
		if !o.gift() {
			return errNoGift
		}
		return nil
	})
	if errors.Is(err, errNoGift) {
		return nil
	}
	return err
}
