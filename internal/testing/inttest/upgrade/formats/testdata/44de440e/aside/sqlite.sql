PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('desk','first',1799518770637,X'01a7937b64b8caa58f03721bb6bacf5c78',X'01a7937b64b8caa58f03721bb6bacf5c7883');
INSERT INTO processed_messages VALUES('desk','refused',1799518770632,X'0183c874d33e8bff73caaa762c79cd1ed1',X'0183c874d33e8bff73caaa762c79cd1ed183');
INSERT INTO processed_messages VALUES('desk','second',1799518770643,X'0116367aacb67a4a017c8da8ab95682ccb',X'0116367aacb67a4a017c8da8ab95682ccb83');
INSERT INTO processed_messages VALUES('desk','sent',1799518770593,X'017afbb3347fb7252e533d58d99d72d910',X'017afbb3347fb7252e533d58d99d72d91083');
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
INSERT INTO sekali_consumers VALUES('desk','shop','/watermill/desk','header:event_id, cloudevents, message-id','enforce',1799518770520,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["desk.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'bf76b0757cfe6eb9 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518770520,NULL,NULL,NULL,'["tickets"]',1799518770886,NULL,'[{"topic":"tickets","queue":"tickets"}]');
CREATE TABLE sekali_actions (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    at          INTEGER NOT NULL,
    who         TEXT    NOT NULL,
    why         TEXT    NOT NULL,
    action      TEXT    NOT NULL,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    detail      TEXT    NOT NULL
, action_id TEXT, action_step TEXT);
INSERT INTO sekali_actions VALUES(1,1799518770528,'sekali','registered','first-ordering','desk','','off',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('desk','vm/31658','ended',1799518770886,1799518770886);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('desk',X'01abc8a60e040001010101a7c8a60e0400010101','[{"text":"the Marshaler cannot read the message: unknown version; with its headers as text: the delivery has changed; correct the Marshaler or the letter''s body, and redrive","cause":"rejected","count":1,"first":"2027-01-09T18:19:30.651883418Z","last":"2027-01-09T18:19:30.651883418Z"}]',1799518770886);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('ZS5GUUTNITDUVSOKDRBGRK6AD5','shop','vm/31658',1,'null',1799518770886,NULL,'349cd2f472d1b0ba','{"queues":{"desk":{"any type":"4fc93d6a1da6","stored retries":"-","topic tickets":"-"}},"lineage":["349cd2f472d1b0ba"]}');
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
INSERT INTO sekali_schema VALUES('inbox',9,2);
INSERT INTO sekali_schema VALUES('outbox',9,2);
INSERT INTO sekali_schema VALUES('calls',9,2);
INSERT INTO sekali_schema VALUES('dlq',9,2);
INSERT INTO sekali_schema VALUES('order',9,2);
INSERT INTO sekali_schema VALUES('endpoint',9,2);
INSERT INTO sekali_schema VALUES('replay',9,2);
INSERT INTO sekali_schema VALUES('queues',9,2);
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
INSERT INTO sekali_outbox_aside VALUES(1,'01a2fbad-55c9-7121-8f74-883cdda73e8c','audits','event+of+refused','correlation_id=sha256%3A83c874d33e8bff73caaa762c79cd1ed101d727c7f20fe4972c67e67978292f23&sekali-send-publisher=events&sekali_cause_consumer=desk&sekali_cause_key=sha256%3A83c874d33e8bff73caaa762c79cd1ed101d727c7f20fe4972c67e67978292f23&sekali-service=shop&',X'72656675736564',1799518770635,1799518770637,'publish+message+%22event+of+refused%22+to+%22audits%22%3A+exchange+%22%22%2C+routing+key+%22audits%22%3A+no+queue+is+bound+for+it%2C+so+the+broker+returned+the+message+%28NO_ROUTE%29',NULL);
INSERT INTO sekali_outbox_aside VALUES(2,'01a2fbad-55cd-7aea-a50c-f107fbf24f6e','unread','event+of+first','correlation_id=sha256%3Aa7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e&sekali-send-publisher=events&sekali_cause_consumer=desk&sekali_cause_key=sha256%3Aa7937b64b8caa58f03721bb6bacf5c78cb235febe0e70b1b84cd99541461a08e&sekali-service=shop&',X'6669727374',1799518770637,1799518770642,'publish+message+%22event+of+first%22+to+%22unread%22%3A+exchange+%22%22%2C+routing+key+%22unread%22%3A+no+queue+is+bound+for+it%2C+so+the+broker+returned+the+message+%28NO_ROUTE%29',NULL);
INSERT INTO sekali_outbox_aside VALUES(3,'01a2fbad-55d3-7802-89d7-2bed780728bf','unread','event+of+second','correlation_id=sha256%3A16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4&sekali-send-publisher=events&sekali_cause_consumer=desk&sekali_cause_key=sha256%3A16367aacb67a4a017c8da8ab95682ccb390863780f7114dda0a0e0c55644c7c4&sekali-service=shop&',X'7365636f6e64',1799518770643,1799518770650,'publish+message+%22event+of+second%22+to+%22unread%22%3A+exchange+%22%22%2C+routing+key+%22unread%22%3A+no+queue+is+bound+for+it%2C+so+the+broker+returned+the+message+%28NO_ROUTE%29',NULL);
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
INSERT INTO sekali_outbox_relay VALUES(0,'569A0A1F54E4AF7095E4D705162A6028','',0,NULL,NULL);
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
, linked INTEGER, key_memo BLOB);
INSERT INTO sekali_dead_letters VALUES(1,'waiting','8e15e2500d13cb180b468998dbc7a7be1094dd25358db0189062be19a8bdbb3d','desk','watermill','desk.dlq','desk','unreadable-ac8bbd27-091b-40b7-a50c-fff80a33a3ee','',X'01da3c01050b1f352b33853bf17e408ba6',0,X'01da3c01050b1f352b33853bf17e408ba6','failed','handle desk/"unreadable-ac8bbd27-091b-40b7-a50c-fff80a33a3ee": the Marshaler cannot read the message: unknown version; with its headers as text: the delivery has changed; correct the Marshaler or the letter''s body, and redrive','a32a4fd19a5a2c9b','handle desk/"#": the Marshaler cannot read the message: unknown version; with its headers as text: the delivery has changed; correct the Marshaler or the letter''s body, and redrive',1,1799518770653,1799518770653,1799518770652,1799518770658,1799518770658,1,0,'','',NULL,0,0,10,0,X'014110530a756e7265616461626c65530053005300530053005300530053005300530053004200420054fffffff1886e090046120f616d71702d6d6573736167652d6964530a756e7265616461626c6510616d71702d726f7574696e672d6b657953077469636b6574730e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a33302e3635325a0f73656b616c692d636f6e73756d657253046465736b0e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a33302e3635333039383533365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303164613363303130353062316633353262333338353362663137653430386261361473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a33302e3635333036363136385a0f73656b616c692d66697273742d6964530b2f756e7265616461626c650a73656b616c692d6b657953346465736b2f756e7265616461626c652d61633862626432372d303931622d343062372d613530632d6666663830613333613365651173656b616c692d6c65747465722d6b6579532f756e7265616461626c652d61633862626432372d303931622d343062372d613530632d6666663830613333613365650c73656b616c692d717565756553046465736b0d73656b616c692d726561736f6e53e20168616e646c65206465736b2f22756e7265616461626c652d61633862626432372d303931622d343062372d613530632d666666383061333361336565223a20746865204d61727368616c65722063616e6e6f74207265616420746865206d6573736167653a20756e6b6e6f776e2076657273696f6e3b207769746820697473206865616465727320617320746578743a207468652064656c697665727920686173206368616e6765643b20636f727265637420746865204d61727368616c6572206f7220746865206c6574746572277320626f64792c20616e6420726564726976651273656b616c692d726f7574696e672d6b657953077469636b65747302746f53066175646974731a756e7265616461626c652d64656c69766572792d73656372657453c0072f37462f41774542426e4e3062334a6c5a41482f67414142445145455656564a5241454d414145495457563059575268644745422f3449414151645159586c736232466b41516f414151564662584230655145434141454a5248567762476c6a5958526c4151494141515242545646514151494141515652645756315a51454d414145495258686a614746755a32554244414142436c4a7664585270626d644c5a586b4244414142436c42796233426c636e52705a584d422f345141415164495a57466b5a584a7a41662b4941414545516d396b6551454b4141454a51323975646d56796447566b41514941414141682f344545415145526257467757334e30636d6c755a31317a64484a70626d63422f34494141517742444141412f384c2f67774d4241517051636d39775a584a306157567a41662b454141454d41517444623235305a57353056486c775a51454d414145505132397564475675644556755932396b6157356e41517741415178455a577870646d5679655531765a47554242674142434642796157397961585235415159414151314462334a795a57786864476c76626b6c4541517741415164535a58427365565276415177414151704665484270636d4630615739754151774141516c4e5a584e7a5957646c5355514244414142435652706257567a644746746341482f68674142424652356347554244414142426c567a5a584a4a5241454d414145465158427753555142444141414142442f68515542415152556157316c41662b474141414155762b484177454242585a686248566c41662b49414145474151524c6157356b415177414151564359584e70597745514141454556476c745a51482f686741424230526c59326c74595777422f346f414151524d61584e3041662b4d4141454656474669624755422f343441414141702f346b44415145485247566a615731686241482f696741424167454655324e68624755424267414242565a686248566c41515141414141642f3473434151454f573131735a5852305a584975646d4673645755422f34774141662b494141416f2f343045415145586257467757334e30636d6c755a3131735a5852305a584975646d4673645755422f343441415177422f3467414147442f674159424151643061574e725a58527a4167643061574e725a58527a4151674b645735795a57466b59574a735a5141424151563059574a735a514d4141674948646d567963326c7662674946615735304d5459454167414541674141416e527641675a7a64484a70626d634d434141475958566b6158527a416741414141413d0776657273696f6e530132',X'756e7265616461626c65',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518770658,'collected','waiting','','','','handle desk/"unreadable-ac8bbd27-091b-40b7-a50c-fff80a33a3ee": the Marshaler cannot read the message: unknown version; with its headers as text: the delivery has changed; correct the Marshaler or the letter''s body, and redrive');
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
, action_id TEXT, action_step TEXT);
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
CREATE TABLE sekali_sent (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    uuid       TEXT NOT NULL,
    metadata   TEXT NOT NULL,
    payload    BLOB NOT NULL,
    broker     TEXT NOT NULL,
    sent_at    INTEGER NOT NULL,
    keep_until INTEGER NOT NULL
);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
CREATE TABLE sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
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
INSERT INTO applied VALUES('sent','sent',0);
INSERT INTO applied VALUES('refused','refused',0);
INSERT INTO applied VALUES('first','first',0);
INSERT INTO applied VALUES('second','second',0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',1);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',4);
INSERT INTO sqlite_sequence VALUES('sekali_outbox_aside',3);
INSERT INTO sqlite_sequence VALUES('sekali_queued',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',1);
CREATE UNIQUE INDEX sekali_actions_claim ON sekali_actions (action_id, action_step);
CREATE INDEX sekali_actions_kind ON sekali_actions (action, consumer);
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
CREATE UNIQUE INDEX sekali_letter_actions_claim ON sekali_letter_actions (action_id, action_step);
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX sekali_sent_until ON sekali_sent (keep_until);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
