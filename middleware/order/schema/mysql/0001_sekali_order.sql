-- Messages that came before their turn. Copies have the same digest.
CREATE TABLE IF NOT EXISTS sekali_order_held (
    id          BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    consumer    VARBINARY(255) NOT NULL,
    group_key   VARBINARY(255) NOT NULL,
    number      BIGINT NOT NULL,
    digest      BINARY(32) NOT NULL,
    message_key VARBINARY(255) NOT NULL,
    message     LONGBLOB NOT NULL,
    held_at     DATETIME(6) NOT NULL,
    UNIQUE (consumer, group_key, number, digest),
    KEY sekali_order_held_key (message_key)
) ENGINE = InnoDB;

-- All numbers of a group up to done are committed or skipped. The sweep leaves it alone until sweep_at.
CREATE TABLE IF NOT EXISTS sekali_order_groups (
    consumer  VARBINARY(255) NOT NULL,
    group_key VARBINARY(255) NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  DATETIME(6) NOT NULL,
    PRIMARY KEY (consumer, group_key)
) ENGINE = InnoDB;
