PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('sales','alias of both',1799167865337,X'01a22b18b5809f5c7aafa573e4138d25c4',X'01701f6977613b578aa154cdf24a2745438a');
INSERT INTO processed_messages VALUES('sales','alias of forgotten',1799167865367,X'015b52632d08db820bb6e642e72bfeeda3',X'01cd2a502a177bdaff290fb9155c04536b8a');
INSERT INTO processed_messages VALUES('sales','both',1799167865339,X'01a22b18b5809f5c7aafa573e4138d25c4',X'01701f6977613b578aa154cdf24a27454381');
INSERT INTO processed_messages VALUES('sales','first',1799167865378,X'017a2640db45c5b5d926d104c4f1dfddd5',X'01361ebb924cebcd5dca82b96ada32630981');
INSERT INTO processed_messages VALUES('sales','forgotten',1799167865367,X'015b52632d08db820bb6e642e72bfeeda3',X'01cd2a502a177bdaff290fb9155c04536b81');
INSERT INTO processed_messages VALUES('sales','only key of old',1799167865394,X'01c0c7ed323861da17dd0a307bbba219ab',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:0df365ca17669584aa89f3caa4b225bd',1799167865367,X'a3616c696173206f6620666f72676f7474656e',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:2a0e34a6efff6067b8e2ca8573f23de9',1799167865367,X'a1666f72676f7474656e',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:a7937b64b8caa58f03721bb6bacf5c78',1799167865378,X'a37370617265',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:b76dad61a5dfe978b019068f662d556a',1799167865345,X'a1626f7468',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:cf2d9706736982fb261656d2e712344c',1799167865393,X'a16669727374',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:cf2d9706736982fb261656d2e712344c:spare',1799167865393,X'01b66f52e34b9aef9949f5603a903ece17',X'01f4e3944c07cb5eb8b9fcd880411cf1ea81');
INSERT INTO processed_messages VALUES('sales','sekali-alias:eaf5ea1dee8d2a14e88a92eab4e1852d',1799167865393,X'a3',NULL);
INSERT INTO processed_messages VALUES('sales','sekali-alias:ff7772053abf7d817d6eec229a09e14f',1799167865344,X'a3616c696173206f6620626f7468',NULL);
INSERT INTO processed_messages VALUES('sales','spare',1799167865393,X'017a2640db45c5b5d926d104c4f1dfddd5',X'01361ebb924cebcd5dca82b96ada3263098a');
CREATE TABLE sekali_consumers (
    name         TEXT    NOT NULL PRIMARY KEY,
    service      TEXT    NOT NULL,
    queue        TEXT    NOT NULL,
    key_rule     TEXT    NOT NULL,
    mode         TEXT    NOT NULL CHECK (mode IN ('enforce', 'observe')),
    horizon      INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    former_names TEXT    NOT NULL DEFAULT '[]',
    paused_since INTEGER,
    paused_by    TEXT    NOT NULL DEFAULT '',
    paused_why   TEXT    NOT NULL DEFAULT '',
    purger       TEXT,
    purger_until INTEGER
, queue_topology TEXT, origin TEXT, broker_traits TEXT, retired_at INTEGER, first_horizon INTEGER, purged_at INTEGER, purged_keep INTEGER, purge_reserved_until INTEGER, topics TEXT, worked_at INTEGER, outages TEXT, sources TEXT) WITHOUT ROWID;
INSERT INTO sekali_consumers VALUES('charges','shop','/shop/charges','call json:/id, message-id','enforce',1799167865270,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["charges.dlq"],"retry_steps":[3600000000000]}',NULL,'c599ac4348b35d7c ',NULL,1799167865270,NULL,NULL,NULL,NULL,1799167865279,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','json:/id, message-id','enforce',1799167865227,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 ',NULL,1799167865227,NULL,NULL,NULL,NULL,1799167865453,NULL,NULL);
CREATE TABLE sekali_actions (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    at          INTEGER NOT NULL,
    who         TEXT    NOT NULL,
    why         TEXT    NOT NULL,
    action      TEXT    NOT NULL,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    detail      TEXT    NOT NULL
);
INSERT INTO sekali_actions VALUES(1,1799167865232,'sekali','registered','first-ordering','sales','','off');
INSERT INTO sekali_actions VALUES(2,1799167865275,'sekali','registered','first-ordering','charges','','off');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('charges','vm/25844','ended',1799167865460,1799167865460);
INSERT INTO sekali_processes VALUES('sales','vm/25844','ended',1799167865455,1799167865455);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('charges',X'01d39aa60e000001010001cd9aa60e0000010100','[{"text":"no answer","cause":"handler","count":1,"first":"2027-01-05T16:51:05.432365776Z","last":"2027-01-05T16:51:05.432365776Z"}]',1799167865459);
INSERT INTO sekali_history VALUES('sales',X'01d39aa60e050001010001cd9aa60e0500010100','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:51:05.410761323Z","last":"2027-01-05T16:51:05.410761323Z"}]',1799167865459);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('BLBGKI3OWELYLXWBHYQMX54FFJ','shop','vm/25844',1,'null',1799167865461,NULL,'72bfc97e4a579061','{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}');
CREATE TABLE sekali_crashes (
    subject TEXT NOT NULL,
    owner   TEXT NOT NULL,
    alone   INTEGER NOT NULL,
    seen    INTEGER NOT NULL,
    PRIMARY KEY (subject, owner)
) WITHOUT ROWID;
CREATE TABLE sekali_schema (
    component     VARCHAR(32) NOT NULL PRIMARY KEY,
    version       INTEGER     NOT NULL,
    oldest_reader INTEGER     NOT NULL
);
INSERT INTO sekali_schema VALUES('inbox',8,2);
INSERT INTO sekali_schema VALUES('outbox',5,2);
INSERT INTO sekali_schema VALUES('calls',3,2);
INSERT INTO sekali_schema VALUES('dlq',5,2);
INSERT INTO sekali_schema VALUES('order',2,2);
INSERT INTO sekali_schema VALUES('endpoint',2,2);
INSERT INTO sekali_schema VALUES('queues',5,2);
CREATE TABLE sekali_outbox (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
, sekali_owner TEXT);
CREATE TABLE sekali_outbox_aside (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL,
    refused_at INTEGER NOT NULL,
    reason     TEXT    NOT NULL
, sekali_owner TEXT);
CREATE TABLE sekali_outbox_later (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    send_at    INTEGER NOT NULL,
    name       TEXT    NOT NULL,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
, sekali_owner TEXT);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'FF067A40DA4EF72EEAE818D71A6F0F07','',0,NULL,NULL);
CREATE TABLE sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
);
CREATE TABLE sekali_outbox_topics (
    id           INTEGER PRIMARY KEY,
    topic        TEXT    NOT NULL,
    sekali_owner TEXT,
    routed_at    INTEGER,
    dropped      INTEGER NOT NULL,
    allowed      INTEGER NOT NULL
);
CREATE TABLE sekali_calls (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    fingerprint BLOB    NOT NULL,
    call_key    TEXT    NOT NULL,
    requests    INTEGER NOT NULL,
    first_at    INTEGER,
    key_until   INTEGER,
    searchable  BOOLEAN NOT NULL,
    until_at    INTEGER NOT NULL,
    ahead       INTEGER NOT NULL,
    state       TEXT    NOT NULL,
    answer      BLOB, content_print BLOB, answer_metadata BLOB,
    UNIQUE (message_key, consumer)
);
INSERT INTO sekali_calls VALUES(1,'charges','alias of open',X'01365cbdb087fdd49128925a97e16ef2b7','f6131436-3663-423b-9568-d6f89cbede65',1,1799167865432,4952767865432,0,1799167885432,161,'open',X'7b226b6579223a2266363133313433362d333636332d343233622d393536382d643666383963626564653635222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2272656164223a747275657d',X'01c98172e746c8ee1fbf80260f06c877858a',NULL);
INSERT INTO sekali_calls VALUES(2,'charges','open',X'','alias',0,NULL,1799167865424,0,2114527865424,0,'open',X'616c696173206f66206f70656e',X'82',NULL);
CREATE TABLE sekali_dead_letters (
    id            INTEGER PRIMARY KEY AUTOINCREMENT,
    state         TEXT    NOT NULL CHECK (state IN ('waiting', 'sending', 'sent', 'resolved', 'parked', 'discarded')),
    identity      TEXT    UNIQUE,
    queue         TEXT    NOT NULL,
    virtual_host  TEXT    NOT NULL,
    source        TEXT    NOT NULL,
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    no_key        TEXT    NOT NULL,
    fingerprint   BLOB,
    guessed       INTEGER NOT NULL,
    body_print    BLOB    NOT NULL,
    reason        TEXT    NOT NULL,
    error_text    TEXT    NOT NULL,
    kind          TEXT    NOT NULL,
    shape         TEXT    NOT NULL,
    attempts      INTEGER NOT NULL,
    first_failure INTEGER,
    died_at       INTEGER,
    claimed_at    INTEGER,
    collected_at  INTEGER NOT NULL,
    changed_at    INTEGER NOT NULL,
    seen          INTEGER NOT NULL,
    redrives      INTEGER NOT NULL,
    run_id        TEXT    NOT NULL,
    sent_key      TEXT    NOT NULL,
    sent_at       INTEGER,
    copy_of       INTEGER NOT NULL,
    merged_into   INTEGER NOT NULL,
    size          INTEGER NOT NULL,
    amqp          INTEGER NOT NULL,
    envelope      BLOB    NOT NULL,
    body          BLOB    NOT NULL,
    failed_since  INTEGER GENERATED ALWAYS AS (coalesce(first_failure, died_at, collected_at)) STORED,
    dead_since    INTEGER GENERATED ALWAYS AS (coalesce(died_at, collected_at)) STORED
, linked INTEGER);
CREATE TABLE sekali_dead_letter_events (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id INTEGER NOT NULL,
    at        INTEGER NOT NULL,
    what      TEXT    NOT NULL,
    state     TEXT    NOT NULL,
    run_id    TEXT    NOT NULL,
    who       TEXT    NOT NULL,
    why       TEXT    NOT NULL,
    note      TEXT    NOT NULL
);
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
CREATE TABLE sekali_run_leases (
    queue  TEXT    NOT NULL PRIMARY KEY,
    run_id TEXT    NOT NULL,
    owner  TEXT    NOT NULL,
    until  INTEGER NOT NULL
);
CREATE TABLE sekali_letter_actions (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    who     TEXT    NOT NULL,
    why     TEXT    NOT NULL,
    action  TEXT    NOT NULL,
    letters INTEGER NOT NULL,
    detail  TEXT    NOT NULL
);
CREATE TABLE sekali_letter_originals (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id   INTEGER NOT NULL,
    message_key TEXT    NOT NULL,
    queue       TEXT    NOT NULL,
    envelope    BLOB    NOT NULL,
    body        BLOB    NOT NULL
);
CREATE TABLE sekali_letter_links (
    id        INTEGER PRIMARY KEY,
    link      INTEGER NOT NULL,
    letter_id INTEGER NOT NULL
);
CREATE TABLE sekali_letter_identities (
    id                  INTEGER PRIMARY KEY,
    letter_id           INTEGER NOT NULL,
    collected_at        INTEGER NOT NULL,
    consumer_name       TEXT NOT NULL,
    arrived_key         TEXT NOT NULL,
    arrived_bucket      TEXT NOT NULL,
    arrived_fingerprint BLOB NOT NULL,
    arrived_content     BLOB NOT NULL,
    given_key           TEXT NOT NULL,
    sent_key            TEXT NOT NULL,
    sent_bucket         TEXT NOT NULL,
    sent_fingerprint    BLOB NOT NULL,
    sent_content        BLOB NOT NULL,
    sent_at             INTEGER NOT NULL
);
CREATE TABLE sekali_order_held (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer    TEXT NOT NULL,
    group_key   TEXT NOT NULL,
    number      BIGINT NOT NULL,
    digest      BLOB NOT NULL,
    message_key TEXT NOT NULL,
    message     BLOB NOT NULL,
    held_at     INTEGER NOT NULL,
    UNIQUE (consumer, group_key, number, digest)
);
CREATE TABLE sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
CREATE TABLE sekali_responses (
    id          INTEGER PRIMARY KEY,
    message_key TEXT NOT NULL,
    consumer    TEXT NOT NULL,
    fingerprint BLOB NOT NULL,
    status      INTEGER NOT NULL,
    stored_at   INTEGER NOT NULL,
    header      BLOB NOT NULL,
    body        BLOB NOT NULL,
    UNIQUE (message_key, consumer)
);
CREATE TABLE sekali_queued (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    broker     TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    lane       TEXT    NOT NULL,
    lane_name  TEXT    NOT NULL,
    behind     INTEGER NOT NULL,
    due_at     INTEGER,
    holder     TEXT    NOT NULL DEFAULT '',
    version    INTEGER NOT NULL DEFAULT 0,
    event_id   TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL
, may_probe INTEGER, owner_part INTEGER, held_for INTEGER, held_key TEXT, held_print TEXT);
CREATE TABLE sekali_offsets (
    broker         TEXT    NOT NULL,
    queue          TEXT    NOT NULL,
    part           INTEGER NOT NULL,
    topic          TEXT    NOT NULL,
    topic_id       TEXT    NOT NULL,
    first_offset   INTEGER NOT NULL,
    next_offset    INTEGER NOT NULL,
    stopped        TEXT    NOT NULL,
    found_topic_id TEXT    NOT NULL,
    found_group    INTEGER NOT NULL,
    found_start    INTEGER NOT NULL,
    found_end      INTEGER NOT NULL,
    version        INTEGER NOT NULL,
    updated_at     INTEGER NOT NULL, leader_epoch INTEGER, epoch_until INTEGER, epoch_version INTEGER, old_group TEXT, old_offset INTEGER, hand_back INTEGER, own_group TEXT, settled TEXT,
    PRIMARY KEY (broker, queue, part)
);
CREATE TABLE sekali_turns (
    id      TEXT    NOT NULL,
    holder  TEXT    NOT NULL,
    ends_at INTEGER NOT NULL,
    PRIMARY KEY (id)
);
CREATE TABLE applied (account VARCHAR(50), id VARCHAR(50), turn INTEGER);
INSERT INTO applied VALUES('both','both',0);
INSERT INTO applied VALUES('forgotten','forgotten',0);
INSERT INTO applied VALUES('first','first',0);
INSERT INTO applied VALUES('spare','spare',0);
INSERT INTO applied VALUES('old','old',0);
CREATE TABLE requests (id VARCHAR(50), sent_key VARCHAR(200));
INSERT INTO requests VALUES('open','f6131436-3663-423b-9568-d6f89cbede65');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',2);
INSERT INTO sqlite_sequence VALUES('sekali_calls',2);
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
CREATE INDEX sekali_calls_state ON sekali_calls (state, id) WHERE state <> 'done';
CREATE INDEX sekali_dead_letters_state ON sekali_dead_letters (state, id);
CREATE INDEX sekali_dead_letters_queue ON sekali_dead_letters (queue, state, id);
CREATE INDEX sekali_dead_letters_kind ON sekali_dead_letters (kind, id);
CREATE INDEX sekali_dead_letters_claim ON sekali_dead_letters (consumer_name, message_key);
CREATE INDEX sekali_dead_letters_run ON sekali_dead_letters (run_id, state, id);
CREATE INDEX sekali_dead_letters_count ON sekali_dead_letters (state, kind);
CREATE INDEX sekali_dead_letters_failed ON sekali_dead_letters (state, kind, failed_since);
CREATE INDEX sekali_dead_letters_dead ON sekali_dead_letters (state, kind, dead_since, id);
CREATE INDEX sekali_dead_letter_events_letter ON sekali_dead_letter_events (letter_id, id);
CREATE INDEX sekali_letter_originals_letter ON sekali_letter_originals (letter_id, id);
CREATE INDEX sekali_letter_links_link ON sekali_letter_links (link, letter_id);
CREATE INDEX sekali_letter_links_letter ON sekali_letter_links (letter_id);
CREATE INDEX sekali_dead_letters_linked ON sekali_dead_letters (linked);
CREATE INDEX sekali_dead_letters_key ON sekali_dead_letters (message_key);
CREATE INDEX sekali_letter_identities_letter ON sekali_letter_identities (letter_id);
CREATE INDEX sekali_letter_identities_key ON sekali_letter_identities (arrived_key);
CREATE INDEX sekali_letter_identities_arrived ON sekali_letter_identities (arrived_bucket);
CREATE INDEX sekali_letter_identities_sent ON sekali_letter_identities (sent_bucket);
CREATE INDEX sekali_letter_identities_claim ON sekali_letter_identities (sent_key);
CREATE INDEX sekali_dead_letters_changed ON sekali_dead_letters (changed_at);
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
