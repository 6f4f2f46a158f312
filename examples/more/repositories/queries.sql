-- name: TakeFromStock :exec
UPDATE stock SET n = n - 1 WHERE item = $1;

-- name: AddSale :exec
INSERT INTO sales (order_id, item) VALUES ($1, $2);

-- name: StockOf :one
SELECT n FROM stock WHERE item = $1;

-- name: SaveStock :exec
UPDATE stock SET n = $2 WHERE item = $1;

-- name: UpsertStock :exec
INSERT INTO stock (item, n) VALUES ($1, $2) ON CONFLICT (item) DO UPDATE SET n = excluded.n;

-- name: CountSales :one
SELECT count(*) FROM sales WHERE item = $1;

-- name: WasSold :one
SELECT EXISTS (SELECT 1 FROM sales WHERE item = $1);

-- name: LastOrder :one
SELECT coalesce(max(order_id), 0)::bigint FROM sales;
