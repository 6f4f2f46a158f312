CREATE TABLE `applied` (
  `account` varchar(50) DEFAULT NULL,
  `id` varchar(50) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('charges', 'first', '2027-01-06 06:17:27.284787', 0x017A2640DB45C5B5D926D104C4F1DFDDD5, 0x01361EBB924CEBCD5DCA82B96ADA32630981),
('charges', 'second', '2027-01-06 06:17:27.323531', 0x01C808F21784D3CD1F746951D565A48612, 0x0123938D10724F3F7FCFB87034F3C2C46D81),
('charges', 'sekali-alias:16367aacb67a4a017c8da8ab95682ccb', '2027-01-06 06:17:27.325330', 0xA374616B656E, NULL),
('charges', 'sekali-alias:99341d56cc28805370b9f449c044a4cf', '2027-01-06 06:17:27.326665', 0xA17365636F6E64, NULL),
('charges', 'sekali-alias:a7937b64b8caa58f03721bb6bacf5c78', '2027-01-06 06:17:27.286637', 0xA37370617265, NULL),
('charges', 'sekali-alias:cf2d9706736982fb261656d2e712344c', '2027-01-06 06:17:27.533303', 0xA16669727374, NULL),
('charges', 'spare', '2027-01-06 06:17:27.533167', 0x017A2640DB45C5B5D926D104C4F1DFDDD5, 0x01361EBB924CEBCD5DCA82B96ADA3263098A),
('charges', 'taken', '2027-01-06 06:17:27.324868', 0x01C808F21784D3CD1F746951D565A48612, 0x0123938D10724F3F7FCFB87034F3C2C46D8A);
CREATE TABLE `requests` (
  `id` varchar(50) DEFAULT NULL,
  `sent_key` varchar(200) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`id`, `sent_key`) VALUES
('both', 'af042373-a25d-4f3b-b54e-72559cf57032'),
('old', '64c18d53-5967-40e3-a6e4-ec1768d43dab'),
('taken', 'bd7ec966-9e94-41e4-bb76-bae069c5984d'),
('first', '90421675-2439-4388-9610-9fc80c79d5fd'),
('second', '24b8115f-d0f0-4efd-9a98-da03047844eb'),
('spare', '44145fa7-4f77-4019-bd9b-5b1ebf917f65');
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`) VALUES
('1', '2027-01-06 06:17:26.782950', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2027-01-06 06:17:26.814215', 'sekali', 'registered', 'first-ordering', 'charges', '', 'off');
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
) ENGINE=InnoDB AUTO_INCREMENT=9 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_calls (`id`, `consumer`, `message_key`, `fingerprint`, `call_key`, `requests`, `first_at`, `key_until`, `searchable`, `until_at`, `ahead`, `state`, `answer`, `content_print`, `answer_metadata`) VALUES
('1', 'charges', 'alias of both', 0x01A22B18B5809F5C7AAFA573E4138D25C4, 'af042373-a25d-4f3b-b54e-72559cf57032', '1', '2027-01-06 06:17:26.892355', '2126-12-13 06:17:26.892355', '0', '2027-01-06 06:17:46.893062', '-422', 'open', '{"key":"af042373-a25d-4f3b-b54e-72559cf57032","requests":1,"remembers":3153600000000000000,"keyed":true,"read":true}', 0x01701F6977613B578AA154CDF24A2745438A, NULL),
('2', 'charges', 'both', '', 'alias', '0', NULL, '2027-01-06 06:17:26.883762', '0', '2037-01-03 06:17:26.883762', '0', 'open', 'alias of both', 0x82, NULL),
('3', 'charges', 'only key of old', 0x01C0C7ED323861DA17DD0A307BBBA219AB, '64c18d53-5967-40e3-a6e4-ec1768d43dab', '1', '2027-01-06 06:17:26.937305', '2126-12-13 06:17:26.937305', '0', '2027-01-06 06:17:46.937726', '-1505', 'open', '{"key":"64c18d53-5967-40e3-a6e4-ec1768d43dab","requests":1,"remembers":3153600000000000000,"keyed":true,"read":true}', 0x01BA5680639BFB40A331E5CF09A2F3DD2A, NULL),
('4', 'charges', 'taken', 0x01A456DE7D4C447358FEB0D9560A1CEA6B, 'bd7ec966-9e94-41e4-bb76-bae069c5984d', '1', '2027-01-06 06:17:26.952096', '2126-12-13 06:17:26.952096', '0', '2027-01-06 06:17:46.952455', '-648', 'open', '{"key":"bd7ec966-9e94-41e4-bb76-bae069c5984d","requests":1,"remembers":3153600000000000000,"keyed":true,"read":true}', 0x015CC85647D4DB4453AEE4A10DFC4AEED281, NULL),
('5', 'charges', 'spare', 0x017A2640DB45C5B5D926D104C4F1DFDDD5, '90421675-2439-4388-9610-9fc80c79d5fd', '1', '2027-01-06 06:17:27.277344', '2126-12-13 06:17:27.277344', '0', '2027-01-06 06:17:27.288318', '-175', 'done', NULL, 0x01361EBB924CEBCD5DCA82B96ADA3263098A, NULL),
('6', 'charges', 'first', '', 'alias', '0', NULL, '2027-01-06 06:17:27.262852', '0', '2027-01-06 06:17:27.288318', '0', 'done', NULL, 0x82, NULL),
('7', 'charges', 'second', 0x01C808F21784D3CD1F746951D565A48612, '24b8115f-d0f0-4efd-9a98-da03047844eb', '1', '2027-01-06 06:17:27.317676', '2126-12-13 06:17:27.317676', '0', '2027-01-06 06:17:27.330655', '-2426', 'done', NULL, 0x0123938D10724F3F7FCFB87034F3C2C46D81, NULL),
('8', 'charges', 'sekali-alias:cf2d9706736982fb261656d2e712344c:spare', 0x01B66F52E34B9AEF9949F5603A903ECE17, '44145fa7-4f77-4019-bd9b-5b1ebf917f65', '1', '2027-01-06 06:17:27.534946', '2126-12-13 06:17:27.534946', '0', '2027-01-06 06:17:47.535152', '-259', 'open', '{"key":"44145fa7-4f77-4019-bd9b-5b1ebf917f65","requests":1,"remembers":3153600000000000000,"keyed":true,"read":true}', 0x01F4E3944C07CB5EB8B9FCD880411CF1EA81, NULL);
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
('charges', 'shop', '/shop/charges', 'call json:/id, message-id', 'enforce', '2027-01-06 06:17:26.800721', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["charges.dlq"],"retry_steps":[3600000000000]}', NULL, 'c599ac4348b35d7c ', NULL, '2027-01-06 06:17:26.800721', NULL, NULL, NULL, NULL, '2027-01-06 06:17:27.348023', NULL, NULL),
('sales', 'shop', '/shop/sales', 'json:/id, message-id', 'enforce', '2027-01-06 06:17:26.734862', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 ', NULL, '2027-01-06 06:17:26.734862', NULL, NULL, NULL, NULL, '2027-01-06 06:17:26.824557', NULL, NULL);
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"receipts","broker":"shop","queue":"receipts","waiting":2,"since":"2027-01-06T06:17:27.365703Z","seen":"2027-01-06T06:17:27.365703Z"}]', '2027-01-06 06:17:27.365793'),
('charges', 0x01F9A0A60E020004040001F7A0A60E0200040400, '[{"text":"no answer","cause":"handler","count":4,"first":"2027-01-06T06:17:26.900069357Z","last":"2027-01-06T06:17:27.537336162Z"}]', '2027-01-06 06:17:27.554719');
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
('3CXBCCJV4XSJGNNIQMHDOREEKS', 'shop', 'vm/1442', '1', 'null', '2027-01-06 06:17:26.985816', NULL, '72bfc97e4a579061', '{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}'),
('DYERQLLQAXDGHKIP2DB3GSPLKO', 'shop', 'vm/1442', '1', 'null', '2027-01-06 06:17:27.556262', NULL, '72bfc97e4a579061', '{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}'),
('RMBHYXTYCXHMOZJLP6CP3D5EEI', 'shop', 'vm/1442', '1', 'null', '2027-01-06 06:17:27.365928', NULL, '72bfc97e4a579061', '{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}');
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('0', 'd7deb817-0998-11f2-a77a-02fc00000001', '', '2027-01-06 06:17:26.328185', NULL, NULL);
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
('charges', 'vm/1442', 'ended', '2027-01-06 06:17:27.555675', '2027-01-06 06:17:27.555675'),
('sales', 'vm/1442', 'ended', '2027-01-06 06:17:27.553243', '2027-01-06 06:17:27.553243');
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
