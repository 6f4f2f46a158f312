PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('payments.shop','edited-1',1799518792581,X'01b38f1d3e779998fbce07a7b38bab7458',X'010a6ac8087ac4e91e8c2bc684076dec5e81');
INSERT INTO processed_messages VALUES('payments.shop','erased-1',1799518792583,X'01392ac2b23ab233e13a4a0aaed50f09e4',X'01e1aab663857eefd8e347f5de4bbcaf3881');
INSERT INTO processed_messages VALUES('payments.shop','renewed-1',1799518791803,X'01909cee05437a9ebc3c8fb9c0132c65c8',NULL);
INSERT INTO processed_messages VALUES('payments.shop','renewed-1#redrive-3b5ce734b1319603cd135a8a',1799518792646,X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8');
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
INSERT INTO sekali_consumers VALUES('images.shop','shop','/kafka/images.shop','header:event_id, cloudevents, message-id','enforce',1799518787557,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799518787557,NULL,NULL,NULL,NULL,1799518787571,NULL,NULL);
INSERT INTO sekali_consumers VALUES('payments.shop','shop','/kafka/payments.shop','header:event_id, cloudevents, message-id','enforce',1799518787547,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799518787547,NULL,NULL,NULL,NULL,1799518792846,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518787553,'sekali','registered','first-ordering','payments.shop','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518787558,'sekali','registered','first-ordering','images.shop','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518792917,'Dewi O''Neil','harga "salah" \ 100% ☕?','pause','payments.shop','','',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518793216,'Dewi O''Neil','harga "salah" \ 100% ☕?','set-offset','payments.shop','','partition 0 of topic "payments", offset 4 -> 5: 0 run again, 1 passed',NULL,NULL);
INSERT INTO sekali_actions VALUES(5,1799518793220,'Dewi O''Neil','harga "salah" \ 100% ☕?','set-offset','payments.shop','','partition 1 of topic "payments", offset 0 -> 0: 0 run again, 0 passed',NULL,NULL);
INSERT INTO sekali_actions VALUES(6,1799518793313,'Dewi O''Neil','harga "salah" \ 100% ☕?','resume','payments.shop','','paused since 2027-01-09T18:19:52Z by Dewi O''Neil: harga "salah" \ 100% ☕?',NULL,NULL);
INSERT INTO sekali_actions VALUES(7,1799518793643,'Dewi O''Neil','harga "salah" \ 100% ☕?','hand-back','images.shop','','topic images',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('images.shop','vm/31658','ended',1799518798425,1799518798425);
INSERT INTO sekali_processes VALUES('payments.shop','vm/31658','ended',1799518798425,1799518798425);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('images.shop',X'00007b2277616974696e67223a302c226174223a22323032372d30312d30395431383a31393a35322e35373534333938385a222c22636f6e73756d657273223a312c227065616b73223a5b7b7d2c7b7d5d7d','null',1799518792846);
INSERT INTO sekali_history VALUES('payments.shop',X'01abc8a60e040003030301a7c8a60e04000303037b2277616974696e67223a322c226174223a22323032372d30312d30395431383a31393a35322e3537343438343731315a222c22636f6e73756d657273223a312c2273696e6365223a22323032372d30312d30395431383a31393a35322e3537343438343731315a222c227065616b73223a5b7b223239393931393739223a327d2c7b223239393931393735223a327d5d7d','[{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-09T18:19:51.657443307Z","last":"2027-01-09T18:19:51.661787964Z"}]',1799518792846);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('U3IEUTSVEWBJ2R6ANUWCNKFF7V','shop','vm/31658',1,'null',1799518792846,NULL,'3f5b2531a0b0da7e','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}');
INSERT INTO sekali_instances VALUES('EX2OR3OUKYZJPOMEZKBHYTTW6O','shop','vm/31658',1,'null',1799518798425,NULL,'3f5b2531a0b0da7e','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}');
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
INSERT INTO sekali_outbox_relay VALUES(0,'3ED42F3E2B22002697AC3D2DE2CCD8D4','',0,NULL,NULL);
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
INSERT INTO sekali_dead_letters VALUES(2,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','edited-1','',X'01b38f1d3e779998fbce07a7b38bab7458',1,X'01b38f1d3e779998fbce07a7b38bab7458','failed','handle payments.shop/"edited-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799518791659,1799518791659,1799518791659,1799518791664,1799518791802,1,1,'20270109-181951-7b37a562','',NULL,0,0,29,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f696453086564697465642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35312e3635395a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35312e3635393434323532375a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303161616264643439373163353664623230336265663863396462353866333434381473656b616c692d66697273742d6661696c757265531d323032372d30312d30395431383a31393a35312e36353934323539315a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b657953086564697465642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533068616e646c65207061796d656e74732e73686f702f226564697465642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b657953066564697465641473656b616c695f7265636f72645f6f66667365745301311773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a35312e3635315a057472616365530600ff263d202b',X'7b226e616d65223a22656469746564222c2276657273696f6e223a397d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(3,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','renewed-1','',X'0174151f7be9c1f045d3bec6f94d4db913',0,X'0174151f7be9c1f045d3bec6f94d4db913','failed','handle payments.shop/"renewed-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799518791662,1799518791662,1799518791662,1799518791767,1799518792647,1,1,'20270109-181951-9ca506d8','renewed-1#redrive-3b5ce734b1319603cd135a8a',1799518792622,0,0,30,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f6964530972656e657765642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35312e3636325a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35312e3636323334373932345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303137343135316637626539633166303435643362656336663934643464623931331473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a35312e3636323332373936315a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b6579530972656e657765642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533168616e646c65207061796d656e74732e73686f702f2272656e657765642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b6579530772656e657765641473656b616c695f7265636f72645f6f66667365745301331773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a35312e3635375a057472616365530600ff263d202b',X'7b226e616d65223a2272656e65776564222c2276657273696f6e223a317d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(2,2,1799518791665,'collected','waiting','','','','handle payments.shop/"edited-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1799518791767,'collected','waiting','','','','handle payments.shop/"renewed-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,2,1799518791780,'edited','waiting','','Dewi O''Neil','harga "salah" \ 100% ☕?','body of 29 bytes');
INSERT INTO sekali_dead_letter_events VALUES(7,2,1799518791799,'sending','sending','20270109-181951-7b37a562','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: new');
INSERT INTO sekali_dead_letter_events VALUES(9,2,1799518791802,'sent','sent','20270109-181951-7b37a562','','','');
INSERT INTO sekali_dead_letter_events VALUES(10,3,1799518792645,'sending','sending','20270109-181951-9ca506d8','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: conflict, under key renewed-1#redrive-3b5ce734b1319603cd135a8a');
INSERT INTO sekali_dead_letter_events VALUES(11,3,1799518792647,'sent','sent','20270109-181951-9ca506d8','','','');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
INSERT INTO sekali_runs VALUES('20270109-181951-7b37a562','done','{"run":{"run":"20270109-181951-7b37a562","state":"done","who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"begun_at":"2027-01-09T18:19:51.787Z","changed_at":"2027-01-09T18:19:51.803Z","looked":2,"sent":2,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":2,"other":0}},"config":{"Filter":{"All":false,"IDs":[2,1],"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":0,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":false,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":2,"newest":2,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false},"cancelled_live":false}',1799518791787,1799518791803);
INSERT INTO sekali_runs VALUES('20270109-181951-9ca506d8','done','{"run":{"run":"20270109-181951-9ca506d8","state":"done","broker":"kafka","delegated":true,"who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"begun_at":"2027-01-09T18:19:51.995Z","changed_at":"2027-01-09T18:19:51.996Z","looked":1,"sent":1,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":1,"other":0}},"config":{"Filter":{"All":false,"IDs":null,"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"renewed-1","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":["conflict"],"Run":"","UpTo":3,"AsOf":"2027-01-09T18:19:51.867Z","Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":true,"AcceptUnknown":false,"TrustKey":false,"Planned":1,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":3,"newest":3,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false},"cancelled_live":false}',1799518791995,1799518792665);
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
INSERT INTO sekali_letter_actions VALUES(1,1799518791780,'Dewi O''Neil','harga "salah" \ 100% ☕?','edit',1,'key=edited-1: body of 29 bytes',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(2,1799518791784,'Dewi O''Neil','(erased)','edit',1,'key=sha256:8838d08f3171b19f51b3e90f9e62bc27d696dacd34b59215802fd743cb9c6caa: body of 29 bytes',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(3,1799518791787,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270109-181951-7b37a562: id=2 1',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(4,1799518791994,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270109-181951-9ca506d8: key=renewed-1 verdict=conflict; overrides deduplication (as new)',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(5,1799518792839,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase',1,'key=sha256:8838d08f3171b19f51b3e90f9e62bc27d696dacd34b59215802fd743cb9c6caa',NULL,NULL);
CREATE TABLE sekali_letter_originals (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id   INTEGER NOT NULL,
    message_key TEXT    NOT NULL,
    queue       TEXT    NOT NULL,
    envelope    BLOB    NOT NULL,
    body        BLOB    NOT NULL
);
INSERT INTO sekali_letter_originals VALUES(1,2,'edited-1','payments.shop',X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f696453086564697465642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35312e3635395a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35312e3635393434323532375a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303161616264643439373163353664623230336265663863396462353866333434381473656b616c692d66697273742d6661696c757265531d323032372d30312d30395431383a31393a35312e36353934323539315a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b657953086564697465642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533068616e646c65207061796d656e74732e73686f702f226564697465642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b657953066564697465641473656b616c695f7265636f72645f6f66667365745301311773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a35312e3635315a057472616365530600ff263d202b',X'7b226e616d65223a22656469746564222c2276657273696f6e223a317d');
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
INSERT INTO sekali_letter_identities VALUES(1,1,1799518791664,'payments.shop','5d5b74ddabc0942c51ccd1627c3337e7','7a2b0c53a129de0ffefc629dd1643e64',X'0139388de5c642287c1f6fdc306ce7619b',X'0120308dc576fa534dec6a8f3669ac2002','','erased-1','792fd92ecf16457c474bcf91ebdae86c',X'01392ac2b23ab233e13a4a0aaed50f09e4',X'01e1aab663857eefd8e347f5de4bbcaf38',1799518791799);
INSERT INTO sekali_letter_identities VALUES(2,2,1799518791664,'payments.shop','eb8f35cffa3b64d27fab54d9f2573050','9941fb44d7655b4f554e2f3013b673cb',X'01aabdd4971c56db203bef8c9db58f3448',X'018399ea61cb89fb1d1cb49df9dd4c9265','','edited-1','d18a6532d2d4b5b60209750cfef26223',X'01b38f1d3e779998fbce07a7b38bab7458',X'010a6ac8087ac4e91e8c2bc684076dec5e',1799518791799);
INSERT INTO sekali_letter_identities VALUES(3,3,1799518791767,'payments.shop','1256d4f8af336d5b4b7eae7a926da400','05a2854fe162cc9e774b19b97064f923',X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8','renewed-1#redrive-3b5ce734b1319603cd135a8a','renewed-1#redrive-3b5ce734b1319603cd135a8a','05a2854fe162cc9e774b19b97064f923',X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8',1799518792623);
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
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',0,'payments','Iptiw4dzfCUFZXajB66CzA',1,5,'','',0,0,0,6,1799518798430,0,5,6,'legacy',1,0,'sekali-payments-shop-omzf4vwpqfsgqqor','{"version":6,"next":5,"until":8,"epoch":0,"millis":7258118400000,"open":[0],"keys":{"b1b886ce5f5750a0":6}}');
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',1,'payments','Iptiw4dzfCUFZXajB66CzA',0,0,'old-group-moved','Iptiw4dzfCUFZXajB66CzA',1,0,2,3,1799518793554,0,0,3,'legacy',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',0,'images','Sjbg2b4s-54WgP04DUCSLA',1,1,'handed-back','',0,0,0,3,1799518798413,0,1,3,'legacy',1,1,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',1,'images','Sjbg2b4s-54WgP04DUCSLA',0,0,'handed-back','',0,0,0,2,1799518798413,0,0,2,'legacy',0,1,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
CREATE TABLE sekali_turns (
    id      TEXT    NOT NULL,
    holder  TEXT    NOT NULL,
    ends_at INTEGER NOT NULL,
    PRIMARY KEY (id)
);
CREATE TABLE applied (name VARCHAR(50), version INTEGER, turn INTEGER);
INSERT INTO applied VALUES('edited',9,0);
INSERT INTO applied VALUES('erased',9,0);
INSERT INTO applied VALUES('renewed',1,0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',7);
INSERT INTO sqlite_sequence VALUES('sekali_queued',6);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',3);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',11);
INSERT INTO sqlite_sequence VALUES('sekali_letter_originals',2);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',5);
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
