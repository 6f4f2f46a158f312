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
('legacy', 'copied-1', '2027-01-09 18:19:37.594952', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('stock', 'blocked-1', '2027-01-09 18:19:43.243226', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('stock', 'renamed-1', '2027-01-09 18:19:37.542703', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81),
('successor', 'copied-1', '2027-01-09 18:19:37.594952', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81);
CREATE TABLE `sekali_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `why` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action_id` varbinary(64) DEFAULT NULL,
  `action_step` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `sekali_actions_claim` (`action_id`,`action_step`),
  KEY `sekali_actions_kind` (`action`,`consumer`)
) ENGINE=InnoDB AUTO_INCREMENT=10 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:37.032565', 'sekali', 'registered', 'first-ordering', 'idle', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:37.151881', 'sekali', 'registered', 'first-ordering', 'legacy', '', 'off', NULL, NULL),
('3', '2027-01-09 18:19:37.250526', 'sekali', 'registered', 'first-ordering', 'reserve', '', 'off', NULL, NULL),
('4', '2027-01-09 18:19:37.408806', 'sekali', 'registered', 'first-ordering', 'successor', '', 'off', NULL, NULL),
('5', '2027-01-09 18:19:38.073564', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'rename', 'stock', '', 'reserve -> stock', NULL, NULL),
('6', '2027-01-09 18:19:38.436160', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'queue', 'stock', '', '/watermill/reserve -> /watermill/stock', NULL, NULL),
('7', '2027-01-09 18:19:38.757703', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'copy-claims', 'successor', '', 'legacy -> successor', NULL, NULL),
('8', '2027-01-09 18:19:39.184439', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'retire', 'legacy', '', 'left behind: the CLI cannot count its backlog: check that with the broker\'s own tools', NULL, NULL),
('9', '2027-01-09 18:19:42.909733', 'sekali', 'the consumer had never stored a key', 'key-rule', 'idle', '', 'json:/first -> json:/second', NULL, NULL);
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
('idle', 'shop', '/watermill/idle', 'json:/second', 'enforce', '2027-01-09 18:19:36.907015', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["idle.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, '5a0a77edbd02281a {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-09 18:19:36.907015', NULL, NULL, NULL, '["idle"]', '2027-01-09 18:19:37.506253', NULL, NULL),
('legacy', 'shop', '/watermill/legacy', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:37.060008', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["legacy.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, '7dfb446b329eba2b {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', '2027-01-09 18:19:39.182897', '2027-01-09 18:19:37.060008', NULL, NULL, NULL, '["legacy"]', '2027-01-09 18:19:37.728074', NULL, NULL),
('stock', 'shop', '/watermill/stock', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:37.205882', '["reserve"]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["stock.dlq","reserve.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', '73686f70 72657365727665 0', '0785518c592c6406 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-09 18:19:37.205882', NULL, NULL, NULL, '["stock"]', '2027-01-09 18:19:43.300257', NULL, NULL),
('successor', 'shop', '/watermill/successor', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:37.280867', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["successor.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, 'db64c6fce841f4b7 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-09 18:19:37.280867', NULL, NULL, NULL, '["successor"]', '2027-01-09 18:19:37.506253', NULL, NULL);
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
('1', '1', '2027-01-09 18:19:43.214401', 'collected', 'waiting', '', '', '', 'handle stock/"dead-1": no such account');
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
  `key_memo` blob DEFAULT NULL,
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
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`, `key_memo`) VALUES
('1', 'waiting', 'c47b10b987e45232557d2398e42ed99e488f96c8f717f1c1f55f43d360872703', 'stock', 'watermill', 'stock.dlq', 'stock', 'dead-1', '', 0x0144136FA355B3678A1146AD16F7E8649E, '0', 0x0144136FA355B3678A1146AD16F7E8649E, 'failed', 'handle stock/"dead-1": no such account', '6a7e5165bcb44b51', 'handle stock/"#": no such account', '1', '2027-01-09 18:19:43.135464', '2027-01-09 18:19:43.135497', '2027-01-09 18:19:43.132074', '2027-01-09 18:19:43.204475', '2027-01-09 18:19:43.204475', '1', '0', '', '', NULL, '0', '0', '2', '0', 0x0141105306646561642D31530053005300530053005300530053005300530053004200420054FFFFFFF1886E0900460F076163636F756E74530464656164086576656E745F69645306646561642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A34332E3133323037345A0F73656B616C692D636F6E73756D6572530573746F636B0E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A34332E3133353439373030345A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134343133366661333535623336373861313134366164313666376538363439651473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A34332E3133353436343636345A0F73656B616C692D66697273742D696453072F646561642D310B73656B616C692D6C616E655304646561641173656B616C692D6C65747465722D6B65795306646561642D310C73656B616C692D7175657565530573746F636B0D73656B616C692D726561736F6E532668616E646C652073746F636B2F22646561642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530573746F636B, '{}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('legacy', 0x01ABC8A60E010000000001A7C8A60E0100000000, 'null', '2027-01-09 18:19:37.796827'),
('reserve', 0x01ABC8A60E010000000001A7C8A60E0100000000, 'null', '2027-01-09 18:19:37.796827'),
('stock', 0x01ABC8A60E010002020101A7C8A60E0100020201, '[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:43.267933418Z","last":"2027-01-09T18:19:43.267933418Z"},{"text":"no such account","cause":"rejected","count":1,"first":"2027-01-09T18:19:43.135276797Z","last":"2027-01-09T18:19:43.135276797Z"}]', '2027-01-09 18:19:43.309049');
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
('5DVBG6VWUXW5IACXWZGEPVHLE5', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:43.309587', '[{"consumer":"stock","text":"a handler has left topic \\"reserve\\", so its messages stay in the broker: until none is left, keep a second handler on it, with the same Consumer in Config.Handlers. If the topic was renamed, move its timers and unsent events: sekali outbox move reserve stock --why ..."}]', 'cccfd1500801fc11', '{"queues":{"idle":{"any type":"4fc93d6a1da6","stored retries":"-","topic idle":"-"},"stock":{"any type":"4fc93d6a1da6","stored retries":"-","topic stock":"-"},"successor":{"any type":"4fc93d6a1da6","stored retries":"-","topic successor":"-"}},"lineage":["9ae405336097f8ed","cccfd1500801fc11"]}'),
('653JTQFTJ2HVXIAWQBJSYVCHJW', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:37.806199', NULL, '9ae405336097f8ed', '{"queues":{"idle":{"any type":"4fc93d6a1da6","stored retries":"-","topic idle":"-"},"legacy":{"any type":"4fc93d6a1da6","stored retries":"-","topic legacy":"-"},"reserve":{"any type":"4fc93d6a1da6","stored retries":"-","topic reserve":"-"},"successor":{"any type":"4fc93d6a1da6","stored retries":"-","topic successor":"-"}},"lineage":["9ae405336097f8ed"]}'),
('CMOO7G7R3MOXKSMCL65MYXGIAR', 'shop', 'vm/31658', '0', '[{"part":"exit","text":"the login was refused","since":"2027-01-09T18:19:47.341108779Z"},{"part":"subscription","consumer":"stock","text":"it waits to take over","since":"2027-01-09T18:19:47.296610883Z","planned":true}]', '2027-01-09 18:19:47.351742', NULL, NULL, NULL);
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
  `action_id` varbinary(64) DEFAULT NULL,
  `action_step` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `sekali_letter_actions_claim` (`action_id`,`action_step`)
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
CREATE TABLE `sekali_letter_parts` (
  `owner_id` bigint(20) NOT NULL,
  `digest` varbinary(32) NOT NULL,
  `number` int(11) NOT NULL,
  `content` mediumblob NOT NULL,
  PRIMARY KEY (`owner_id`,`digest`,`number`)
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
('3', '01a2fbad-8711-77d7-acf0-ed1c87e921b5', 'mails', 'mail-blocked-1', 'correlation_id=blocked-1&sekali-send-publisher=partner&sekali_cause_consumer=stock&sekali_cause_key=blocked-1&sekali-service=shop&', 'blocked-1', '2027-01-09 18:19:43.250028', NULL);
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
('-1', '{"database":"testwritewatermill_mysql_578f99a0ea"}', '', '2027-01-09 18:19:29.262812', NULL, NULL),
('0', '353f7b1d-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:28.687939', NULL, NULL);
CREATE TABLE `sekali_outbox_topics` (
  `id` bigint(20) NOT NULL,
  `topic` blob NOT NULL,
  `sekali_owner` varbinary(64) DEFAULT NULL,
  `routed_at` datetime(6) DEFAULT NULL,
  `dropped` bigint(20) NOT NULL,
  `allowed` bigint(20) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('idle', 'vm/31658', 'ended', '2027-01-09 18:19:43.302919', '2027-01-09 18:19:43.302919'),
('legacy', 'vm/31658', 'ended', '2027-01-09 18:19:37.745865', '2027-01-09 18:19:37.745865'),
('reserve', 'vm/31658', 'ended', '2027-01-09 18:19:37.745865', '2027-01-09 18:19:37.745865'),
('stock', 'vm/31658', 'ended', '2027-01-09 18:19:43.302919', '2027-01-09 18:19:43.302919'),
('successor', 'vm/31658', 'ended', '2027-01-09 18:19:43.302919', '2027-01-09 18:19:43.302919');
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
('2', 'watermill', 'stock', 'd20a90480fdbd3f62c637fda45731910', 'blocked', '0', '2027-01-09 18:19:48.282819', '', '1', 'blocked-2', 'bf06bb00-71e3-4d8d-beed-139e0db91c89', 'account=blocked&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A43.266974Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A43.268113559Z&sekali-first-id=bf06bb00-71e3-4d8d-beed-139e0db91c89%2Fblocked-2&sekali-lane=blocked&sekali-last-error=handle+stock%2F%22blocked-2%22%3A+busy&sekali-queue=stock&sekali-retry-key=blocked-2&sekali-routing-key=stock', '{}', '2027-01-09 18:19:43.282819', '1', NULL, NULL, NULL, NULL),
('3', 'watermill', 'stock', 'd20a90480fdbd3f62c637fda45731910', 'blocked', '1', NULL, '', '0', 'blocked-3', 'blocked-3', 'account=blocked&sekali-lane=blocked&sekali-queue=stock&sekali-retry-key=blocked-3&sekali-routing-key=stock', '{}', '2027-01-09 18:19:43.299251', NULL, NULL, NULL, NULL, NULL);
CREATE TABLE `sekali_queued_parts` (
  `owner_id` bigint(20) NOT NULL,
  `digest` varbinary(32) NOT NULL,
  `number` int(11) NOT NULL,
  `content` mediumblob NOT NULL,
  PRIMARY KEY (`owner_id`,`digest`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_receipts` (
  `consumer` varbinary(255) NOT NULL,
  `event_id` varbinary(255) NOT NULL,
  `message_key` varbinary(255) NOT NULL,
  `skipped` tinyint(1) NOT NULL,
  `retry_at` datetime(6) DEFAULT NULL,
  `noted_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`event_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
CREATE TABLE `sekali_restores` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `restored_at` datetime(6) NOT NULL,
  `phase` blob NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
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
('calls', '9', '2'),
('dlq', '9', '2'),
('endpoint', '9', '2'),
('inbox', '9', '2'),
('order', '9', '2'),
('outbox', '9', '2'),
('queues', '9', '2'),
('replay', '9', '2');
CREATE TABLE `sekali_sent` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `broker` blob NOT NULL,
  `sent_at` datetime(6) NOT NULL,
  `keep_until` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_sent_at` (`sent_at`,`id`),
  KEY `sekali_sent_until` (`keep_until`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_subscriptions` (
  `consumer` varbinary(255) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `broker` blob NOT NULL,
  `outbox_owner` blob NOT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `derives_since` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`consumer`,`topic`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_turns` (
  `id` varbinary(32) NOT NULL,
  `holder` varbinary(32) NOT NULL,
  `ends_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
