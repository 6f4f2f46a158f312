PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('by-loop','by-loop done',1799518794640,X'0129ad37a4e2e12b090e4efde82cf63f59',X'010cda11b3d0fd89561e45ae8fb24a40820540b7cb7bea23178c81');
INSERT INTO processed_messages VALUES('by-router','by-router done',1799518794413,X'01d42ae273945e62c3e73c4c9d5f4a877c',X'018876c41e52922c8bad49f0bea3708d7105cabf1b11714af18681');
INSERT INTO processed_messages VALUES('by-stack','by-stack done',1799518794554,X'014f28f30ed832efb119a1c25ba91dbc71',X'013a803be1b763d8b45504ccdc394905ea05656ce3831180589281');
INSERT INTO processed_messages VALUES('by-timers','by-timers done',1799518794795,X'01cd81e3390dd702ad4c6d2b73a40b0c90',X'0169e70a82a7e8e6ab2c4156ee3d9737cd056d041630fc9f37fb81');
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
INSERT INTO sekali_consumers VALUES('by-loop','shop','/shop/by-loop','header:event_id, cloudevents, message-id','enforce',1799518794337,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["by-loop.dlq"],"retry_steps":[3600000000000]}',NULL,'d4fcaad633c6f97a ',NULL,1799518794337,NULL,NULL,NULL,NULL,1799518794855,NULL,NULL);
INSERT INTO sekali_consumers VALUES('by-router','shop','/shop/by-router','header:event_id, cloudevents, message-id','enforce',1799518794377,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["by-router.dlq"],"retry_steps":[3600000000000]}',NULL,'6cfa3c4d0ed20b94 ',NULL,1799518794377,NULL,NULL,NULL,NULL,1799518794857,NULL,NULL);
INSERT INTO sekali_consumers VALUES('by-stack','shop','/shop/by-stack','header:event_id, cloudevents, message-id','enforce',1799518794539,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["by-stack.dlq"],"retry_steps":[3600000000000]}',NULL,'c7863f566b0c7e24 ',NULL,1799518794539,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_consumers VALUES('by-timers','shop','/shop/by-timers','header:event_id, cloudevents, message-id','enforce',1799518794794,'[]',NULL,'','',NULL,NULL,NULL,NULL,NULL,NULL,1799518794794,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518794338,'sekali','registered','first-ordering','by-loop','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518794378,'sekali','registered','first-ordering','by-router','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518794553,'sekali','registered','first-ordering','by-stack','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518794794,'sekali','registered','first-ordering','by-timers','','off',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('by-loop','vm/31658','ended',1799518794861,1799518794861);
INSERT INTO sekali_processes VALUES('by-router','vm/31658','ended',1799518794861,1799518794861);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('by-loop',X'01abc8a60e010003030201a7c8a60e0100030302','[{"text":"no such account","cause":"rejected","count":2,"first":"2027-01-09T18:19:54.729559321Z","last":"2027-01-09T18:19:54.773001979Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:54.660521198Z","last":"2027-01-09T18:19:54.660521198Z"}]',1799518794861);
INSERT INTO sekali_history VALUES('by-router',X'01abc8a60e010003030201a7c8a60e0100030302','[{"text":"no such account","cause":"rejected","count":2,"first":"2027-01-09T18:19:54.45097122Z","last":"2027-01-09T18:19:54.507793725Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:54.421262287Z","last":"2027-01-09T18:19:54.421262287Z"}]',1799518794862);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('656F67CFTFMPGCAONMBUYJGZLJ','shop','vm/31658',1,'null',1799518794862,NULL,NULL,NULL);
INSERT INTO sekali_instances VALUES('DWK6FBSVINIHHLP6KGFZNRVPYJ','shop','vm/31658',1,'null',1799518794862,NULL,NULL,NULL);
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
INSERT INTO sekali_schema VALUES('dlq',9,2);
INSERT INTO sekali_schema VALUES('outbox',9,2);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','27f0113af30b55c3b6e4a786ac08f2b291555a7d448864d6c38833be5f531907','by-router','shop','by-router.dlq','by-router','by-router collected','',X'01ffa818aeb4245c48292c6ce788fb7285',0,X'01ffa818aeb4245c48292c6ce788fb7285','failed','handle by-router/"by-router collected": no such account','a17eac6fb4ddb349','handle by-router/"#": no such account',1,1799518794451,1799518794451,1799518794451,1799518794499,1799518794499,1,0,'','',NULL,0,0,28,1,X'01411053005300530d62792d726f757465722e646c7153106170706c69636174696f6e2f6a736f6e530053005300530053005300530053004202420054fffffff1886e0900460d086576656e745f6964531362792d726f7574657220636f6c6c6563746564046e616d65531362792d726f7574657220636f6c6c65637465640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35342e3435315a0f73656b616c692d636f6e73756d6572530962792d726f757465720e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35342e3435313536353735375a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303166666138313861656234323435633438323932633663653738386662373238351473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a35342e3435313532353237385a1173656b616c692d6c65747465722d6b6579531362792d726f7574657220636f6c6c65637465640c73656b616c692d7175657565530962792d726f757465720d73656b616c692d726561736f6e533768616e646c652062792d726f757465722f2262792d726f7574657220636f6c6c6563746564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530962792d726f75746572',X'7b226964223a2262792d726f7574657220636f6c6c6563746564227d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(2,'waiting','9fad21ae2a409e2eb113f9c399a5479ecf1d54d9a99a10099c0b3ef724d1ad83','by-stack','shop','by-stack.dlq','by-stack','by-stack collected','',X'017795f8b96e4aa3e7d3d7c5022c072c45',0,X'017795f8b96e4aa3e7d3d7c5022c072c45','failed','handle by-stack/"by-stack collected": no such account','7cc2e2d04d267af0','handle by-stack/"#": no such account',1,1799518794585,1799518794585,1799518794585,1799518794614,1799518794614,1,0,'','',NULL,0,0,27,1,X'01411053005300530c62792d737461636b2e646c7153106170706c69636174696f6e2f6a736f6e530053005300530053005300530053004202420054fffffff1886e0900460d086576656e745f6964531262792d737461636b20636f6c6c6563746564046e616d65531262792d737461636b20636f6c6c65637465640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35342e3538355a0f73656b616c692d636f6e73756d6572530862792d737461636b0e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35342e3538353636313135345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303137373935663862393665346161336537643364376335303232633037326334351473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a35342e3538353632363939395a1173656b616c692d6c65747465722d6b6579531262792d737461636b20636f6c6c65637465640c73656b616c692d7175657565530862792d737461636b0d73656b616c692d726561736f6e533568616e646c652062792d737461636b2f2262792d737461636b20636f6c6c6563746564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530862792d737461636b',X'7b226964223a2262792d737461636b20636f6c6c6563746564227d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(3,'waiting','897d5e2a9bd94e733afc50c7b6f519e18ae494b098cbf9e0349d013265501252','by-loop','shop','by-loop.dlq','by-loop','by-loop collected','',X'01502a1f1b73e2dca2f1d4e23600d70e9d',0,X'01502a1f1b73e2dca2f1d4e23600d70e9d','failed','handle by-loop/"by-loop collected": no such account','af372b49fb0a6272','handle by-loop/"#": no such account',1,1799518794730,1799518794730,1799518794730,1799518794762,1799518794762,1,0,'','',NULL,0,0,26,1,X'01411053005300530b62792d6c6f6f702e646c7153106170706c69636174696f6e2f6a736f6e530053005300530053005300530053004202420054fffffff1886e0900460d086576656e745f6964531162792d6c6f6f7020636f6c6c6563746564046e616d65531162792d6c6f6f7020636f6c6c65637465640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745317323032372d30312d30395431383a31393a35342e37335a0f73656b616c692d636f6e73756d6572530762792d6c6f6f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35342e3733303633353730365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303135303261316631623733653264636132663164346532333630306437306539641473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a35342e3733303537323537395a1173656b616c692d6c65747465722d6b6579531162792d6c6f6f7020636f6c6c65637465640c73656b616c692d7175657565530762792d6c6f6f700d73656b616c692d726561736f6e533368616e646c652062792d6c6f6f702f2262792d6c6f6f7020636f6c6c6563746564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530762792d6c6f6f70',X'7b226964223a2262792d6c6f6f7020636f6c6c6563746564227d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(4,'waiting','b6c92a2f38774db0420a017dcc4bdb4b63ca4ce87add376a947ba61f028c519c','by-timers','shop','by-timers.dlq','by-timers','by-timers collected','',X'01f947b7ff716ffc69d2e882399cbcb4b4',0,X'01f947b7ff716ffc69d2e882399cbcb4b4','failed','handle by-timers/"by-timers collected": no such account','4bbbdaacebc32463','handle by-timers/"#": no such account',1,1799518794807,1799518794807,1799518794807,1799518794834,1799518794834,1,0,'','',NULL,0,0,28,1,X'01411053005300530d62792d74696d6572732e646c7153106170706c69636174696f6e2f6a736f6e530053005300530053005300530053004202420054fffffff1886e0900460d086576656e745f6964531362792d74696d65727320636f6c6c6563746564046e616d65531362792d74696d65727320636f6c6c65637465640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a35342e3830375a0f73656b616c692d636f6e73756d6572530962792d74696d6572730e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a35342e3830373234373338315a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303166393437623766663731366666633639643265383832333939636263623462341473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a35342e3830373232393139365a1173656b616c692d6c65747465722d6b6579531362792d74696d65727320636f6c6c65637465640c73656b616c692d7175657565530962792d74696d6572730d73656b616c692d726561736f6e533768616e646c652062792d74696d6572732f2262792d74696d65727320636f6c6c6563746564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530962792d74696d657273',X'7b226964223a2262792d74696d65727320636f6c6c6563746564227d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518794499,'collected','waiting','','','','handle by-router/"by-router collected": no such account');
INSERT INTO sekali_dead_letter_events VALUES(2,2,1799518794614,'collected','waiting','','','','handle by-stack/"by-stack collected": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1799518794763,'collected','waiting','','','','handle by-loop/"by-loop collected": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,4,1799518794834,'collected','waiting','','','','handle by-timers/"by-timers collected": no such account');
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
INSERT INTO sekali_outbox_later VALUES(1,1799522394805,'sekali retry','by-timers+retried','by-timers','','amqp-content-type=application%2Fjson&name=by-timers+retried&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A54.805Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A54.805804577Z&sekali-last-error=handle+by-timers%2F%22by-timers+retried%22%3A+busy&sekali-not-before=2027-01-09T19%3A19%3A54.805808177Z&sekali-queue=by-timers&sekali-retry-key=by-timers+retried&sekali-routing-key=by-timers',X'7b226964223a2262792d74696d6572732072657472696564227d',1799518794805,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'AD459A065F5CED022FE4B122FAC13C6E','',0,NULL,NULL);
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
CREATE TABLE applied (id VARCHAR(50), attempt INTEGER, digest VARCHAR(64));
INSERT INTO applied VALUES('by-router done',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
INSERT INTO applied VALUES('by-stack done',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
INSERT INTO applied VALUES('by-loop done',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
INSERT INTO applied VALUES('by-timers done',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',4);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',4);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',4);
INSERT INTO sqlite_sequence VALUES('sekali_outbox_later',1);
CREATE UNIQUE INDEX sekali_actions_claim ON sekali_actions (action_id, action_step);
CREATE INDEX sekali_actions_kind ON sekali_actions (action, consumer);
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
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
COMMIT;
