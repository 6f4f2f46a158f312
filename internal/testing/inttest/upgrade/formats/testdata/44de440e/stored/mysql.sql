CREATE TABLE `applied` (
  `account` varchar(50) DEFAULT NULL,
  `id` varchar(50) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`account`, `id`, `turn`) VALUES
('done', 'done-1', '0');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('moves', 'done-1', '2027-01-09 18:19:46.085891', 0x0185F61D38AE14DDFEA02A93823087FE30, 0x0118578456FADB388FB10F97BD9A396C8A016796883FECF6B1AC055AAF1DC9A54F3F0A81);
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:45.906220', 'sekali', 'registered', 'first-ordering', 'moves', '', 'off', NULL, NULL);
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
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:45.833106', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000]}', NULL, '211b7600a8161ba2 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"lane_rule":"json:/account","log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:45.833106', NULL, NULL, NULL, NULL, '2027-01-09 18:19:46.500716', NULL, NULL);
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
('1', '1', '2027-01-09 18:19:46.152776', 'collected', 'waiting', '', '', '', 'handle moves/"held-1": no such account');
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
('1', 'waiting', '54880bcc0b25a40432f717be64843adef68065ff4ed09b0cdb57d1f7d4edd725', 'moves', 'shop', 'moves.dlq', 'moves', 'held-1', '', 0x019E9AE1AF74890B0901B6A8EF5263DDC4, '0', 0x019E9AE1AF74890B0901B6A8EF5263DDC4, 'failed', 'handle moves/"held-1": no such account', '0e20e582d5455c22', 'handle moves/"#": no such account', '1', '2027-01-09 18:19:46.112820', '2027-01-09 18:19:46.112864', '2027-01-09 18:19:46.108870', '2027-01-09 18:19:46.139907', '2027-01-09 18:19:46.139907', '1', '0', '', '', NULL, '0', '0', '32', '1', 0x014110530668656C642D31530053096D6F7665732E646C7153106170706C69636174696F6E2F6A736F6E53086964656E746974795303632D315307616E73776572735300530668656C642D315306626F6F6B65645300530474696C6C4202420354000000005E379BF2461D0561727261794102530161490000000104626F6F6C7401046279746542C8056279746573780200FF07646563696D616C4402FFFFF83105656D7074795300086576656E745F6964530668656C642D3107666C6F61743332663DCCCCCD07666C6F61743634643FB999999999999A05696E74313673FFF005696E74333249FFFFFFE005696E7436346C400000000000000104696E743862F8046E616D65530668656C642D31036E696C560E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531A323032372D30312D30395431383A31393A34362E31303838375A0F73656B616C692D636F6E73756D657253056D6F7665730E73656B616C692D646965642D6174531D323032372D30312D30395431383A31393A34362E31313238363432315A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303139653961653161663734383930623039303162366138656635323633646463341473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A34362E3131323832303136345A0B73656B616C692D6C616E65530468656C641173656B616C692D6C65747465722D6B6579530668656C642D310C73656B616C692D717565756553056D6F7665730D73656B616C692D726561736F6E532668616E646C65206D6F7665732F2268656C642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953056D6F766573057461626C65460105696E6E6572460104746578745304FFE298950474696D6554000000005E379BF2, '{"account":"held","id":"held-1"}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('moves', 0x01ABC8A60E010004040101A7C8A60E0100040401, '[{"text":"busy","cause":"handler","count":3,"first":"2027-01-09T18:19:46.290587931Z","last":"2027-01-09T18:19:46.427030747Z"},{"text":"no such account","cause":"rejected","count":1,"first":"2027-01-09T18:19:46.112677853Z","last":"2027-01-09T18:19:46.112677853Z"}]', '2027-01-09 18:19:46.511666');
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
('YDIYQAE3SVYSWP6EPZUYLML6GN', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:46.512695', NULL, 'c960d087d07b2808', '{"queues":{"moves":{"key lanes":"-","stored retries":"-","type booked":"f5d772e774f2","type refunded":"f5d772e774f2"}},"lineage":["c960d087d07b2808"]}');
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_lane_locks (`id`) VALUES
('109329'),
('383139');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_links (`id`, `link`, `letter_id`) VALUES
('1', '-6415396051941996470', '1');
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('-1', '{"database":"testwritestored_mysql_168dcfdd0a","services":[{"service":"shop","servers":["vm:23839"],"brokers":["bee68c715080"]}]}', '', '2027-01-09 18:19:45.186864', NULL, NULL),
('0', '3e994070-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:44.375795', NULL, NULL),
('1', 'id=fad22964-1abb-416c-83fb-3316c3f81ea9&keeps=1&owners=1&route=exchange+%22%22+with+routing+key+%22topic%22&service=shop', 'RabbitMQ, virtual host "shop"', '2027-01-09 18:19:46.587695', NULL, NULL);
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
('moves', 'vm/31658', 'ended', '2027-01-09 18:19:46.508694', '2027-01-09 18:19:46.508694');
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
) ENGINE=InnoDB AUTO_INCREMENT=23 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('14', 'shop', 'moves', '0e9f884ce53b58979415f66d31142b37', 'held', '0', '2200-01-01 00:00:00.000000', '', '1', '', 'dead+letter+1', 'sekali-reason=hold', '', '2027-01-09 18:19:46.238837', NULL, NULL, '1', 'held-1', '7a585e13968dbd0b0b28ba7a15dac5dda9d8fb4effd77c9900127bfff344ded9'),
('15', 'shop', 'moves', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-2', 'held-2', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=held-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=held-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CQP-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAgZoZWxkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQRuYW1lAgZzdHJpbmcMCAAGaGVsZC0yAgAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAARieXRlAgV1aW50OAYDAP_IAgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAEYm9vbAIEYm9vbAICAAECAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAEaW50OAIEaW50OAQCAA8CAAAEdGltZQEEdGltZQIPAQAAAA7VyZLyAAAAAAAAAQAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAFaW50MzICBWludDMyBAIAPwIAAAhldmVudF9pZAIGc3RyaW5nDAgABmhlbGQtMgIAAAVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAADbmlsBAAABWludDE2AgVpbnQxNgQCAB8CAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=held-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"held","id":"held-2"}', '2027-01-09 18:19:46.280779', NULL, NULL, NULL, NULL, NULL),
('16', 'shop', 'moves', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '0', '2027-01-09 19:19:46.295515', '', '1', 'retried-1', 'retried-1', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A46.285109Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTEBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQdmbG9hdDMyAgdmbG9hdDMyCAcA-6CZmbk_AgAABG5hbWUCBnN0cmluZwwLAAlyZXRyaWVkLTECAAADbmlsBAAABHRpbWUBBHRpbWUCDwEAAAAO1cmS8gAAAAAAAAEAAAVpbnQxNgIFaW50MTYEAgAfAgAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAFaW50NjQCBWludDY0BAoA-IAAAAAAAAACAgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAAVpbnQzMgIFaW50MzIEAgA_AgAACGV2ZW50X2lkAgZzdHJpbmcMCwAJcmV0cmllZC0xAgAABGJvb2wCBGJvb2wCAgABAgAABGludDgCBGludDgEAgAPAgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A46.290704299Z&sekali-last-error=handle+moves%2F%22retried-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=retried-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"retried","id":"retried-1"}', '2027-01-09 18:19:46.295515', NULL, NULL, NULL, NULL, NULL),
('17', 'shop', 'moves', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '1', NULL, '', '0', 'retried-2', 'retried-2', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVpbnQzMgIFaW50MzIEAgA_AgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAFZW1wdHkCBnN0cmluZwwCAAACAAAFaW50MTYCBWludDE2BAIAHwIAAAhldmVudF9pZAIGc3RyaW5nDAsACXJldHJpZWQtMgIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAEaW50OAIEaW50OAQCAA8CAAAHZmxvYXQzMgIHZmxvYXQzMggHAPugmZm5PwIAAARuYW1lAgZzdHJpbmcMCwAJcmV0cmllZC0yAgAAA25pbAQAAAVhcnJheQEEbGlzdAMAAQICBnN0cmluZwwDAAFhAgAAAgVpbnQzMgQCAAICAAAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAARib29sAgRib29sAgIAAQIAAAVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"retried","id":"retried-2"}', '2027-01-09 18:19:46.335825', NULL, NULL, NULL, NULL, NULL),
('18', 'shop', 'moves', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '1', NULL, '', '0', 'retried-2', 'retried-2', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVhcnJheQEEbGlzdAMAAQICBnN0cmluZwwDAAFhAgAAAgVpbnQzMgQCAAICAAAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAIZXZlbnRfaWQCBnN0cmluZwwLAAlyZXRyaWVkLTICAAAEYnl0ZQIFdWludDgGAwD_yAIAAARib29sAgRib29sAgIAAQIAAARpbnQ4AgRpbnQ4BAIADwIAAAVpbnQxNgIFaW50MTYEAgAfAgAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAARuYW1lAgZzdHJpbmcMCwAJcmV0cmllZC0yAgAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWludDMyAgVpbnQzMgQCAD8CAAADbmlsBAAABWludDY0AgVpbnQ2NAQKAPiAAAAAAAAAAgIAAAVieXRlcwIHW111aW50OAoEAAIA_wIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"retried","id":"retried-2"}', '2027-01-09 18:19:46.335825', NULL, NULL, NULL, NULL, NULL),
('19', 'shop', 'moves', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '1', NULL, '', '0', 'retried-3', 'retried-3', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-3&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-3&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTMBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVieXRlcwIHW111aW50OAoEAAIA_wIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAARib29sAgRib29sAgIAAQIAAAhldmVudF9pZAIGc3RyaW5nDAsACXJldHJpZWQtMwIAAARieXRlAgV1aW50OAYDAP_IAgAAA25pbAQAAARuYW1lAgZzdHJpbmcMCwAJcmV0cmllZC0zAgAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAABWludDY0AgVpbnQ2NAQKAPiAAAAAAAAAAgIAAAdmbG9hdDMyAgdmbG9hdDMyCAcA-6CZmbk_AgAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAARpbnQ4AgRpbnQ4BAIADwIAAAVpbnQzMgIFaW50MzIEAgA_AgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWludDE2AgVpbnQxNgQCAB8CAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-3&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"retried","id":"retried-3"}', '2027-01-09 18:19:46.335825', NULL, NULL, NULL, NULL, NULL),
('20', 'shop', 'moves', '694c615da620fdf7502d9e8abf9f3d82', 'leased', '0', '2027-01-09 18:19:56.654728', 'killed', '1', 'leased-1', 'leased-1', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=leased-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=leased-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A46.345715Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CRv-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAghsZWFzZWQtMQEPAQAAAA7VyZLyAAAAAAAAAQZib29rZWQCBHRpbGwAAQEFdGFibGUDAAIRB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAEaW50OAIEaW50OAQCAA8CAAAEYm9vbAIEYm9vbAICAAECAAAHZmxvYXQzMgIHZmxvYXQzMggHAPugmZm5PwIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAFaW50NjQCBWludDY0BAoA-IAAAAAAAAACAgAABWludDE2AgVpbnQxNgQCAB8CAAAFYXJyYXkBBGxpc3QDAAECAgZzdHJpbmcMAwABYQIAAAIFaW50MzIEAgACAgAAAAVieXRlcwIHW111aW50OAoEAAIA_wIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAAA25pbAQAAAVpbnQzMgIFaW50MzIEAgA_AgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAIZXZlbnRfaWQCBnN0cmluZwwKAAhsZWFzZWQtMQIAAAVlbXB0eQIGc3RyaW5nDAIAAAIAAARuYW1lAgZzdHJpbmcMCgAIbGVhc2VkLTECAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A46.358910847Z&sekali-last-error=handle+moves%2F%22leased-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=leased-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"leased","id":"leased-1"}', '2027-01-09 18:19:46.377325', NULL, NULL, NULL, NULL, NULL),
('21', 'shop', 'moves', '694c615da620fdf7502d9e8abf9f3d82', 'leased', '1', NULL, '', '0', 'leased-2', 'leased-2', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=leased-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=leased-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CRv-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAghsZWFzZWQtMgEPAQAAAA7VyZLyAAAAAAAAAQZib29rZWQCBHRpbGwAAQEFdGFibGUDAAIRBGJvb2wCBGJvb2wCAgABAgAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAFYXJyYXkBBGxpc3QDAAECAgZzdHJpbmcMAwABYQIAAAIFaW50MzIEAgACAgAAAAVpbnQzMgIFaW50MzIEAgA_AgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAEaW50OAIEaW50OAQCAA8CAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAADbmlsBAAABWludDY0AgVpbnQ2NAQKAPiAAAAAAAAAAgIAAAVieXRlcwIHW111aW50OAoEAAIA_wIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAABWludDE2AgVpbnQxNgQCAB8CAAAEbmFtZQIGc3RyaW5nDAoACGxlYXNlZC0yAgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAACGV2ZW50X2lkAgZzdHJpbmcMCgAIbGVhc2VkLTICAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=leased-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"leased","id":"leased-2"}', '2027-01-09 18:19:46.395660', NULL, NULL, NULL, NULL, NULL),
('22', 'shop', 'moves', '65701be342c51839b3ed0958f1772394', 'typed', '0', '2027-01-09 19:19:46.441487', '', '0', 'typed-1', 'typed-1', 'amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=typed-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=typed-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A46.411086Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CQ_-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAgd0eXBlZC0xAQ8BAAAADtXJkvIAAAAAAAABBmJvb2tlZAIEdGlsbAABAQV0YWJsZQMAAhEFaW50MTYCBWludDE2BAIAHwIAAAVlbXB0eQIGc3RyaW5nDAIAAAIAAAVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAIZXZlbnRfaWQCBnN0cmluZwwJAAd0eXBlZC0xAgAABWJ5dGVzAgdbXXVpbnQ4CgQAAgD_AgAAB2RlY2ltYWwBB2RlY2ltYWwDAQIB_g-dAAAHZmxvYXQzMgIHZmxvYXQzMggHAPugmZm5PwIAAAVhcnJheQEEbGlzdAMAAQICBnN0cmluZwwDAAFhAgAAAgVpbnQzMgQCAAICAAAAA25pbAQAAAV0YWJsZQEFdGFibGUDAAIBBWlubmVyAQV0YWJsZQMAAgEEdGV4dAIGc3RyaW5nDAYABP_imJUCAAAAAARpbnQ4AgRpbnQ4BAIADwIAAARieXRlAgV1aW50OAYDAP_IAgAABGJvb2wCBGJvb2wCAgABAgAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAEdGltZQEEdGltZQIPAQAAAA7VyZLyAAAAAAAAAQAABWludDMyAgVpbnQzMgQCAD8CAAAEbmFtZQIGc3RyaW5nDAkAB3R5cGVkLTECAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A46.427156641Z&sekali-last-error=handle+moves%2F%22typed-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=typed-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z', '{"account":"typed","id":"typed-1"}', '2027-01-09 18:19:46.441487', NULL, NULL, NULL, NULL, NULL);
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
INSERT INTO sekali_turns (`id`, `holder`, `ends_at`) VALUES
('e36c5d96161f0b5f84ba3227b992179f', 'killed', '2027-01-09 18:19:56.627963');
