CREATE TABLE `applied` (
  `account` varchar(50) DEFAULT NULL,
  `id` varchar(50) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL,
  `derived` varchar(50) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`account`, `id`, `turn`, `derived`) VALUES
('renamed', 'renamed-1', '0', '8d952bf1-a00d-8ef2-8823-e740122a613e'),
('copied', 'copied-1', '0', '9cc966ab-839c-8add-9e8a-16868f5bb6ef'),
('blocked', 'blocked-1', '0', '8a235dde-0b90-8095-b0a5-8d4f8a646dff');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('legacy', 'copied-1', '2027-01-05 16:50:58.156222', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('stock', 'blocked-1', '2027-01-05 16:51:07.148572', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('stock', 'renamed-1', '2027-01-05 16:50:58.092347', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('successor', 'copied-1', '2027-01-05 16:50:58.156222', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81);
CREATE TABLE `sekali_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `why` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=10 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`) VALUES
('1', '2027-01-05 16:50:57.693984', 'sekali', 'registered', 'first-ordering', 'idle', '', 'off'),
('2', '2027-01-05 16:50:57.828839', 'sekali', 'registered', 'first-ordering', 'legacy', '', 'off'),
('3', '2027-01-05 16:50:57.923747', 'sekali', 'registered', 'first-ordering', 'reserve', '', 'off'),
('4', '2027-01-05 16:50:58.000149', 'sekali', 'registered', 'first-ordering', 'successor', '', 'off'),
('5', '2027-01-05 16:50:58.780792', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'rename', 'stock', '', 'reserve -> stock'),
('6', '2027-01-05 16:50:59.673227', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'queue', 'stock', '', '/watermill/reserve -> /watermill/stock'),
('7', '2027-01-05 16:51:00.120475', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'copy-claims', 'successor', '', 'legacy -> successor'),
('8', '2027-01-05 16:51:01.213337', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'retire', 'legacy', '', 'left behind: the CLI cannot count its backlog: check that with the broker\'s own tools'),
('9', '2027-01-05 16:51:05.790103', 'sekali', 'the consumer had never stored a key', 'key-rule', 'idle', '', 'json:/first -> json:/second');
CREATE TABLE `sekali_calls` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `fingerprint` varbinary(255) NOT NULL,
  `call_key` varbinary(36) NOT NULL,
  `requests` int(11) NOT NULL,
  `first_at` datetime(6) DEFAULT NULL,
  `key_until` datetime(6) DEFAULT NULL,
  `searchable` tinyint(1) NOT NULL,
  `until_at` datetime(6) NOT NULL,
  `ahead` bigint(20) NOT NULL,
  `state` varbinary(20) NOT NULL,
  `answer` longblob DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  `answer_metadata` longblob DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `message_key` (`message_key`,`consumer`),
  KEY `state` (`state`,`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_consumers` (
  `name` varbinary(100) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `queue` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `key_rule` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `mode` varchar(16) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL CHECK (`mode` in ('enforce','observe')),
  `horizon` datetime(6) NOT NULL,
  `former_names` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `paused_since` datetime(6) DEFAULT NULL,
  `paused_by` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL DEFAULT '',
  `paused_why` varchar(1000) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL DEFAULT '',
  `purger` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `purger_until` datetime(6) DEFAULT NULL,
  `queue_topology` text DEFAULT NULL,
  `origin` text DEFAULT NULL,
  `broker_traits` text DEFAULT NULL,
  `retired_at` datetime(6) DEFAULT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `purged_at` datetime(6) DEFAULT NULL,
  `purged_keep` bigint(20) DEFAULT NULL,
  `purge_reserved_until` datetime(6) DEFAULT NULL,
  `topics` text DEFAULT NULL,
  `worked_at` datetime(6) DEFAULT NULL,
  `outages` text DEFAULT NULL,
  `sources` text DEFAULT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_consumers (`name`, `service`, `queue`, `key_rule`, `mode`, `horizon`, `former_names`, `paused_since`, `paused_by`, `paused_why`, `purger`, `purger_until`, `queue_topology`, `origin`, `broker_traits`, `retired_at`, `first_horizon`, `purged_at`, `purged_keep`, `purge_reserved_until`, `topics`, `worked_at`, `outages`, `sources`) VALUES
('idle', 'shop', '/watermill/idle', 'json:/second', 'enforce', '2027-01-05 16:50:57.582543', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["idle.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, '5a0a77edbd02281a {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-05 16:50:57.582543', NULL, NULL, NULL, '["idle"]', '2027-01-05 16:50:58.045447', NULL, NULL),
('legacy', 'shop', '/watermill/legacy', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:50:57.735021', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["legacy.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, '7dfb446b329eba2b {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', '2027-01-05 16:51:01.212629', '2027-01-05 16:50:57.735021', NULL, NULL, NULL, '["legacy"]', '2027-01-05 16:50:58.245274', NULL, NULL),
('stock', 'shop', '/watermill/stock', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:50:57.881875', '["reserve"]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["stock.dlq","reserve.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', '73686f70 72657365727665 0', '0785518c592c6406 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-05 16:50:57.881875', NULL, NULL, NULL, '["stock"]', '2027-01-05 16:51:07.378429', NULL, NULL),
('successor', 'shop', '/watermill/successor', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:50:57.946564', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["successor.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, 'db64c6fce841f4b7 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-05 16:50:57.946564', NULL, NULL, NULL, '["successor"]', '2027-01-05 16:50:58.045447', NULL, NULL);
CREATE TABLE `sekali_crashes` (
  `subject` varbinary(32) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `alone` tinyint(1) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`subject`,`owner`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_dead_letter_events` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `at` datetime(6) NOT NULL,
  `what` varbinary(16) NOT NULL,
  `state` varbinary(16) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `who` mediumblob NOT NULL,
  `why` mediumblob NOT NULL,
  `note` mediumblob NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_dead_letter_events_letter` (`letter_id`,`id`)
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-05 16:51:07.080279', 'collected', 'waiting', '', '', '', 'handle stock/"dead-1": no such account');
CREATE TABLE `sekali_dead_letters` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `state` varbinary(16) NOT NULL CHECK (`state` in ('waiting','sending','sent','resolved','parked','discarded')),
  `identity` varbinary(64) DEFAULT NULL,
  `queue` varbinary(255) NOT NULL,
  `virtual_host` varbinary(255) NOT NULL,
  `source` varbinary(255) NOT NULL,
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `no_key` mediumblob NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `guessed` tinyint(1) NOT NULL,
  `body_print` varbinary(255) NOT NULL,
  `reason` varbinary(32) NOT NULL,
  `error_text` mediumblob NOT NULL,
  `kind` varbinary(16) NOT NULL,
  `shape` mediumblob NOT NULL,
  `attempts` bigint(20) NOT NULL,
  `first_failure` datetime(6) DEFAULT NULL,
  `died_at` datetime(6) DEFAULT NULL,
  `claimed_at` datetime(6) DEFAULT NULL,
  `collected_at` datetime(6) NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  `seen` bigint(20) NOT NULL,
  `redrives` bigint(20) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `sent_key` mediumblob NOT NULL,
  `sent_at` datetime(6) DEFAULT NULL,
  `copy_of` bigint(20) NOT NULL,
  `merged_into` bigint(20) NOT NULL,
  `size` bigint(20) NOT NULL,
  `amqp` tinyint(1) NOT NULL,
  `envelope` longblob NOT NULL,
  `body` longblob NOT NULL,
  `failed_since` datetime(6) GENERATED ALWAYS AS (coalesce(`first_failure`,`died_at`,`collected_at`)) STORED,
  `dead_since` datetime(6) GENERATED ALWAYS AS (coalesce(`died_at`,`collected_at`)) STORED,
  `linked` tinyint(1) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `identity` (`identity`),
  KEY `sekali_dead_letters_state` (`state`,`id`),
  KEY `sekali_dead_letters_queue` (`queue`,`state`,`id`),
  KEY `sekali_dead_letters_kind` (`kind`,`id`),
  KEY `sekali_dead_letters_claim` (`consumer_name`,`message_key`),
  KEY `sekali_dead_letters_run` (`run_id`,`state`,`id`),
  KEY `sekali_dead_letters_count` (`state`,`kind`),
  KEY `sekali_dead_letters_failed` (`state`,`kind`,`failed_since`),
  KEY `sekali_dead_letters_dead` (`state`,`kind`,`dead_since`,`id`),
  KEY `sekali_dead_letters_linked` (`linked`),
  KEY `sekali_dead_letters_key` (`message_key`),
  KEY `sekali_dead_letters_changed` (`changed_at`)
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`) VALUES
('1', 'waiting', 'c47b10b987e45232557d2398e42ed99e488f96c8f717f1c1f55f43d360872703', 'stock', 'watermill', 'stock.dlq', 'stock', 'dead-1', '', 0x0144136FA355B3678A1146AD16F7E8649E, '0', 0x0144136FA355B3678A1146AD16F7E8649E, 'failed', 'handle stock/"dead-1": no such account', '6a7e5165bcb44b51', 'handle stock/"#": no such account', '1', '2027-01-05 16:51:06.953069', '2027-01-05 16:51:06.953121', '2027-01-05 16:51:06.933298', '2027-01-05 16:51:07.073625', '2027-01-05 16:51:07.073625', '1', '0', '', '', NULL, '0', '0', '2', '0', 0x0141105306646561642D31530053005300530053005300530053005300530053004200420054FFFFFFF1886E0900460F076163636F756E74530464656164086576656E745F69645306646561642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30355431363A35313A30362E3933333239385A0F73656B616C692D636F6E73756D6572530573746F636B0E73656B616C692D646965642D6174531E323032372D30312D30355431363A35313A30362E3935333132313637365A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134343133366661333535623336373861313134366164313666376538363439651473656B616C692D66697273742D6661696C757265531E323032372D30312D30355431363A35313A30362E3935333036393839395A0F73656B616C692D66697273742D696453072F646561642D310B73656B616C692D6C616E655304646561641173656B616C692D6C65747465722D6B65795306646561642D310C73656B616C692D7175657565530573746F636B0D73656B616C692D726561736F6E532668616E646C652073746F636B2F22646561642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530573746F636B, '{}', '1');
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('legacy', 0x01D29AA60E010000000001CD9AA60E0100000000, 'null', '2027-01-05 16:50:58.313189'),
('reserve', 0x01D29AA60E010000000001CD9AA60E0100000000, 'null', '2027-01-05 16:50:58.313189'),
('stock', 0x01D39AA60E010002020101CD9AA60E0100020201, '[{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:51:07.285865011Z","last":"2027-01-05T16:51:07.285865011Z"},{"text":"no such account","cause":"rejected","count":1,"first":"2027-01-05T16:51:06.952422585Z","last":"2027-01-05T16:51:06.952422585Z"}]', '2027-01-05 16:51:07.409772');
CREATE TABLE `sekali_instances` (
  `id` varbinary(64) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `process` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `ended` tinyint(1) NOT NULL,
  `stalls` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  `notices` text DEFAULT NULL,
  `release_digest` varbinary(64) DEFAULT NULL,
  `release_handlers` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_instances (`id`, `service`, `process`, `ended`, `stalls`, `seen`, `notices`, `release_digest`, `release_handlers`) VALUES
('C7E5YRA3RBO2WL4GFGVFRL3T52', 'shop', 'vm/25844', '1', 'null', '2027-01-05 16:51:07.416187', '[{"text":"a GoChannel loses its messages when the process ends: outside of tests, publish to a durable Pub/Sub (publisher \\"default\\", publisher \\"partner\\")"},{"consumer":"stock","text":"a handler has left topic \\"reserve\\", so its messages stay in the broker: until none is left, keep a second handler on it, with the same Consumer in Config.Handlers. If the topic was renamed, move its timers and unsent events: sekali outbox move reserve stock --why ..."}]', 'df12c6537e297d02', '{"queues":{"idle":{"any type":"4fc93d6a1da6","topic idle":"-"},"stock":{"any type":"4fc93d6a1da6","topic stock":"-"},"successor":{"any type":"4fc93d6a1da6","topic successor":"-"}},"lineage":["d44b1cd5b69bf488","df12c6537e297d02"]}'),
('GOP4LZI6WP2X4EHLLWEJQFZ5BI', 'shop', 'vm/25844', '1', 'null', '2027-01-05 16:50:58.317811', '[{"text":"a GoChannel loses its messages when the process ends: outside of tests, publish to a durable Pub/Sub (publisher \\"default\\", publisher \\"partner\\")"},{"consumer":"legacy","text":"updates can be lost: the handler reads table \\"applied\\" without a lock, and consumer \\"reserve\\" can write there meanwhile. To fix it, set Isolation: sql.LevelSerializable in mysqlinbox.Config (plain reads then lock); if all handlers are right as they are, set Isolation: sql.LevelReadCommitted (as when the broker groups messages by the row\'s key; see https://github.com/sekali-mq/sekali/blob/main/docs/guides/adopting.md); check-then-insert then needs a unique key in every handler (https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md#row-locks-on-mysql-and-mariadb). Read: SELECT count(*) FROM applied WHERE account = ?. Write: INSERT INTO applied VALUES (?, ?, ?, ?)"},{"consumer":"reserve","text":"updates can be lost: the handler reads table \\"applied\\" without a lock, and consumer \\"legacy\\" can write there meanwhile. To fix it, set Isolation: sql.LevelSerializable in mysqlinbox.Config (plain reads then lock); if all handlers are right as they are, set Isolation: sql.LevelReadCommitted (as when the broker groups messages by the row\'s key; see https://github.com/sekali-mq/sekali/blob/main/docs/guides/adopting.md); check-then-insert then needs a unique key in every handler (https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md#row-locks-on-mysql-and-mariadb). Read: SELECT count(*) FROM applied WHERE account = ?. Write: INSERT INTO applied VALUES (?, ?, ?, ?)"}]', 'd44b1cd5b69bf488', '{"queues":{"idle":{"any type":"4fc93d6a1da6","topic idle":"-"},"legacy":{"any type":"4fc93d6a1da6","topic legacy":"-"},"reserve":{"any type":"4fc93d6a1da6","topic reserve":"-"},"successor":{"any type":"4fc93d6a1da6","topic successor":"-"}},"lineage":["d44b1cd5b69bf488"]}'),
('KU4YFNFYCM52WXNBEVNVWHWDHO', 'shop', 'vm/25844', '0', '[{"part":"exit","text":"the login was refused","since":"2027-01-05T16:51:15.402021892Z"},{"part":"subscription","consumer":"stock","text":"it waits to take over","since":"2027-01-05T16:51:15.345984323Z","planned":true}]', '2027-01-05 16:51:15.413486', NULL, NULL, NULL);
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_lane_locks (`id`) VALUES
('173662'),
('250356'),
('299577'),
('532406');
CREATE TABLE `sekali_letter_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` mediumblob NOT NULL,
  `why` mediumblob NOT NULL,
  `action` varbinary(32) NOT NULL,
  `letters` bigint(20) NOT NULL,
  `detail` mediumblob NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_identities` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `collected_at` datetime(6) NOT NULL,
  `consumer_name` varbinary(100) NOT NULL,
  `arrived_key` varbinary(32) NOT NULL,
  `arrived_bucket` varbinary(32) NOT NULL,
  `arrived_fingerprint` blob NOT NULL,
  `arrived_content` blob NOT NULL,
  `given_key` blob NOT NULL,
  `sent_key` varbinary(200) NOT NULL,
  `sent_bucket` varbinary(32) NOT NULL,
  `sent_fingerprint` blob NOT NULL,
  `sent_content` blob NOT NULL,
  `sent_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_identities_letter` (`letter_id`),
  KEY `sekali_letter_identities_key` (`arrived_key`),
  KEY `sekali_letter_identities_arrived` (`arrived_bucket`),
  KEY `sekali_letter_identities_sent` (`sent_bucket`),
  KEY `sekali_letter_identities_claim` (`sent_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_links` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `link` bigint(20) NOT NULL,
  `letter_id` bigint(20) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_links_link` (`link`,`letter_id`),
  KEY `sekali_letter_links_letter` (`letter_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_originals` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `queue` varbinary(255) NOT NULL,
  `envelope` longblob NOT NULL,
  `body` longblob NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_originals_letter` (`letter_id`,`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_offsets` (
  `broker` varbinary(1024) NOT NULL,
  `queue` varbinary(1024) NOT NULL,
  `part` int(11) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `topic_id` varbinary(255) NOT NULL,
  `first_offset` bigint(20) NOT NULL,
  `next_offset` bigint(20) NOT NULL,
  `stopped` varbinary(255) NOT NULL,
  `found_topic_id` varbinary(255) NOT NULL,
  `found_group` bigint(20) NOT NULL,
  `found_start` bigint(20) NOT NULL,
  `found_end` bigint(20) NOT NULL,
  `version` bigint(20) NOT NULL,
  `updated_at` datetime(6) NOT NULL,
  `leader_epoch` int(11) DEFAULT NULL,
  `epoch_until` bigint(20) DEFAULT NULL,
  `epoch_version` bigint(20) DEFAULT NULL,
  `old_group` text DEFAULT NULL,
  `old_offset` bigint(20) DEFAULT NULL,
  `hand_back` smallint(6) DEFAULT NULL,
  `own_group` text DEFAULT NULL,
  `settled` longblob DEFAULT NULL,
  PRIMARY KEY (`broker`,`queue`,`part`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_order_groups` (
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `done` bigint(20) NOT NULL,
  `sweep_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`group_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_order_held` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `number` bigint(20) NOT NULL,
  `digest` binary(32) NOT NULL,
  `message_key` varbinary(255) NOT NULL,
  `message` longblob NOT NULL,
  `held_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `consumer` (`consumer`,`group_key`,`number`,`digest`),
  KEY `sekali_order_held_key` (`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_outbox` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('3', '01a2e6c2-f925-7363-a2a3-ba40a6193a92', 'mails', 'mail-blocked-1', 'correlation_id=blocked-1&sekali-send-publisher=partner&sekali_cause_consumer=stock&sekali_cause_key=blocked-1&sekali-service=shop&', 'blocked-1', '2027-01-05 16:51:07.188201', NULL);
CREATE TABLE `sekali_outbox_aside` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL,
  `refused_at` datetime(6) NOT NULL,
  `reason` blob NOT NULL,
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_outbox_later` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `send_at` datetime(6) NOT NULL,
  `name` varbinary(255) NOT NULL,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_outbox_later_at` (`send_at`,`id`),
  KEY `sekali_outbox_later_name` (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_outbox_numbers` (
  `counter` varbinary(255) NOT NULL,
  `last_number` bigint(20) NOT NULL,
  PRIMARY KEY (`counter`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_outbox_relay` (
  `id` int(11) NOT NULL,
  `holder` blob NOT NULL,
  `target` blob NOT NULL,
  `until` datetime(6) NOT NULL,
  `environment_services` blob DEFAULT NULL,
  `environment` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`, `environment_services`, `environment`) VALUES
('0', '233688dd-0928-11f2-88bb-02fc00000001', '', '2027-01-05 16:50:39.602199', NULL, NULL);
CREATE TABLE `sekali_outbox_topics` (
  `id` bigint(20) NOT NULL,
  `topic` blob NOT NULL,
  `sekali_owner` varbinary(64) DEFAULT NULL,
  `routed_at` datetime(6) DEFAULT NULL,
  `dropped` bigint(20) NOT NULL,
  `allowed` bigint(20) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_topics (`id`, `topic`, `sekali_owner`, `routed_at`, `dropped`, `allowed`) VALUES
('2110781118435737763', 'mails', NULL, '2027-01-05 16:50:58.167353', '0', '0');
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('idle', 'vm/25844', 'ended', '2027-01-05 16:51:07.392911', '2027-01-05 16:51:07.392911'),
('legacy', 'vm/25844', 'ended', '2027-01-05 16:50:58.277081', '2027-01-05 16:50:58.277081'),
('reserve', 'vm/25844', 'ended', '2027-01-05 16:50:58.277081', '2027-01-05 16:50:58.277081'),
('stock', 'vm/25844', 'ended', '2027-01-05 16:51:07.392911', '2027-01-05 16:51:07.392911'),
('successor', 'vm/25844', 'ended', '2027-01-05 16:51:07.392911', '2027-01-05 16:51:07.392911');
CREATE TABLE `sekali_queued` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `broker` varbinary(1024) NOT NULL,
  `topic` varbinary(1024) NOT NULL,
  `lane` varbinary(32) NOT NULL,
  `lane_name` longblob NOT NULL,
  `behind` smallint(6) NOT NULL,
  `due_at` datetime(6) DEFAULT NULL,
  `holder` varbinary(32) NOT NULL DEFAULT '',
  `version` bigint(20) NOT NULL DEFAULT 0,
  `event_id` longblob NOT NULL,
  `uuid` longblob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL,
  `may_probe` smallint(6) DEFAULT NULL,
  `owner_part` int(11) DEFAULT NULL,
  `held_for` bigint(20) DEFAULT NULL,
  `held_key` blob DEFAULT NULL,
  `held_print` blob DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_queued_due` (`topic`,`due_at`,`id`),
  KEY `sekali_queued_lane` (`topic`,`behind`,`lane`,`id`)
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('2', 'watermill', 'stock', 'd20a90480fdbd3f62c637fda45731910', 'blocked', '0', '2027-01-05 16:51:12.306625', '', '1', 'blocked-2', '4c6e63af-8771-4478-b5a1-df1bcbf0839a', 'account=blocked&sekali-attempt=1&sekali-claimed-at=2027-01-05T16%3A51%3A07.259799Z&sekali-exchange=&sekali-first-failure=2027-01-05T16%3A51%3A07.286818732Z&sekali-first-id=4c6e63af-8771-4478-b5a1-df1bcbf0839a%2Fblocked-2&sekali-lane=blocked&sekali-last-error=handle+stock%2F%22blocked-2%22%3A+busy&sekali-queue=stock&sekali-retry-key=blocked-2&sekali-routing-key=stock', '{}', '2027-01-05 16:51:07.306625', '1', NULL, NULL, NULL, NULL),
('3', 'watermill', 'stock', 'd20a90480fdbd3f62c637fda45731910', 'blocked', '1', NULL, '', '0', 'blocked-3', 'blocked-3', 'account=blocked&sekali-lane=blocked&sekali-queue=stock&sekali-retry-key=blocked-3&sekali-routing-key=stock', '{}', '2027-01-05 16:51:07.347834', NULL, NULL, NULL, NULL, NULL);
CREATE TABLE `sekali_responses` (
  `message_key` varbinary(255) NOT NULL,
  `consumer` varbinary(255) NOT NULL,
  `fingerprint` varbinary(255) NOT NULL,
  `status` int(11) NOT NULL,
  `header` longblob NOT NULL,
  `body` longblob NOT NULL,
  `stored_at` datetime(6) NOT NULL,
  PRIMARY KEY (`message_key`,`consumer`),
  KEY `sekali_responses_age` (`consumer`,`stored_at`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_run_leases` (
  `queue` varbinary(255) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `until` datetime(6) NOT NULL,
  PRIMARY KEY (`queue`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_runs` (
  `id` varbinary(64) NOT NULL,
  `state` varbinary(16) NOT NULL CHECK (`state` in ('running','paused','done','cancelled')),
  `details` mediumblob NOT NULL,
  `begun_at` datetime(6) NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_schema` (
  `component` varchar(32) NOT NULL,
  `version` int(11) NOT NULL,
  `oldest_reader` int(11) NOT NULL,
  PRIMARY KEY (`component`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_schema (`component`, `version`, `oldest_reader`) VALUES
('calls', '3', '2'),
('dlq', '5', '2'),
('endpoint', '2', '2'),
('inbox', '8', '2'),
('order', '2', '2'),
('outbox', '5', '2'),
('queues', '5', '2');
CREATE TABLE `sekali_turns` (
  `id` varbinary(32) NOT NULL,
  `holder` varbinary(32) NOT NULL,
  `ends_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
