CREATE TABLE `applied` (
  `name` varchar(50) NOT NULL,
  `version` int(11) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`name`, `version`) VALUES
('processed', '0');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('sales', 'processed', '2027-01-05 16:46:38.001640', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB AUTO_INCREMENT=13 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`) VALUES
('1', '2027-01-05 16:46:37.467088', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2027-01-05 16:46:37.538775', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2027-01-05 16:46:37.623434', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2027-01-05 16:46:37.697087', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2027-01-05 16:46:37.727503', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2027-01-05 16:46:37.763695', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2027-01-05 16:46:37.793351', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2027-01-05 16:46:37.829186', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2027-01-05 16:46:38.623314', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-hold', '', '', 'restore of 2027-01-05T16:46:39Z'),
('10', '2027-01-05 16:46:41.714949', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-replay', '', '', 'restore of 2027-01-05T16:46:39Z'),
('11', '2027-01-05 16:46:42.519078', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay', 'sales', '', '1 message of ["sales"] since 2027-01-05T16:46:37Z'),
('12', '2027-01-05 16:46:42.561913', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay-end', 'sales', '', '1 of 1 sent, then it was interrupted or failed');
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
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.814818', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}', NULL, '25176c09b77e8b22 ', NULL, '2027-01-05 16:46:37.814818', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.868986', NULL, NULL),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.752588', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}', NULL, '9dd82929efaf6c51 ', NULL, '2027-01-05 16:46:37.752588', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.857170', NULL, NULL),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.568565', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}', NULL, '0b71963a66ef7587 ', NULL, '2027-01-05 16:46:37.568565', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.836931', NULL, NULL),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.715154', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}', NULL, 'ce02302b6e54ab43 ', NULL, '2027-01-05 16:46:37.715154', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.846337', NULL, NULL),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.779954', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}', NULL, 'd0f27b13fca10b66 ', NULL, '2027-01-05 16:46:37.779954', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.862830', NULL, NULL),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2027-01-05 16:46:37.504528', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}', NULL, '26100befcb9dd503 ', NULL, '2027-01-05 16:46:37.504528', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.836931', NULL, NULL),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.424762', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 ', NULL, '2027-01-05 16:46:37.424762', NULL, NULL, NULL, NULL, '2027-01-05 16:46:38.051334', NULL, NULL),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2027-01-05 16:46:37.348320', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.348320', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.836931', NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:37.655148', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}', NULL, '9816d7abbd046fe1 ', NULL, '2027-01-05 16:46:37.655148', NULL, NULL, NULL, NULL, '2027-01-05 16:46:37.836931', NULL, NULL);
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
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":2,"since":"2027-01-05T16:46:38.07533Z","seen":"2027-01-05T16:46:38.07533Z"}]', '2027-01-05 16:46:38.075479'),
('sales', 0x01CE9AA60E020001010001CD9AA60E0200010100, '[{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:46:42.54403196Z","last":"2027-01-05T16:46:42.54403196Z"}]', '2027-01-05 16:46:42.585558');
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
('5QXFFU7KV7OSGQEWONWIHZACQL', 'shop', 'vm/10795', '0', 'null', '2027-01-05 16:46:39.161915', NULL, '35b35e1ad75645d1', '{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}'),
('SB4V3CEZBKLZKZVDR2HXYBCTER', 'shop', 'vm/10795', '0', 'null', '2027-01-05 16:46:43.542340', NULL, '35b35e1ad75645d1', '{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}');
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
CREATE TABLE `sekali_order_groups` (
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `done` bigint(20) NOT NULL,
  `sweep_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`group_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_groups (`consumer`, `group_key`, `done`, `sweep_at`) VALUES
('moves', 0x016669727374, '1', '2027-01-05 16:46:41.858925'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-05 16:46:37.635772'),
('versions', 0x016669727374, '0', '2027-01-05 16:46:41.893348'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-05 16:46:37.702008');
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
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_later (`id`, `send_at`, `name`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('1', '2027-01-05 16:46:42.569992', 'sekali retry', 'deferred', 'sales', '407ac511-2b26-4ac2-8251-1389bf387378', 'amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=407ac511-2b26-4ac2-8251-1389bf387378&amqp-timestamp=2027-01-05T16%3A46%3A42Z&amqp-type=sold&sekali-attempt=0&sekali-deferred=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BYP-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkNDA3YWM1MTEtMmIyNi00YWMyLTgyNTEtMTM4OWJmMzg3Mzc4AQ8BAAAADuLPFXIAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFF193YXRlcm1pbGxfbWVzc2FnZV91dWlkAgZzdHJpbmcMJgAkNDA3YWM1MTEtMmIyNi00YWMyLTgyNTEtMTM4OWJmMzg3Mzc4AgAACGV2ZW50X2lkAgZzdHJpbmcMCgAIZGVmZXJyZWQCAAARc2VrYWxpX2ZpcnN0X3RpbWUCBnN0cmluZwwaABgyMDI3LTAxLTA1VDE2OjQ2OjQyLjU2MloCAAAQc2VrYWxpX2lkX3RvcGljcwIGc3RyaW5nDBAADmEzNjRlODlhJnNhbGVzAgAABnRlbmFudAIGc3RyaW5nDAcABW5vcnRoAgAAAAA&sekali-direct=1&sekali-exchange=&sekali-queue=sales&sekali-routing-key=sales&sekali_first_time=2027-01-05T16%3A46%3A42.562Z&sekali_id_topics=a364e89a%26sales&tenant=north', '{"name":"deferred"}', '2027-01-05 16:46:42.569992', NULL);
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
('0', '9254b662-0927-11f2-88bb-02fc00000001', '', '2027-01-05 16:46:36.530527', NULL, NULL);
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
('find-by', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.592586', '2027-01-05 16:46:42.592586'),
('may-repeat', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.588032', '2027-01-05 16:46:42.588032'),
('moves', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.580835', '2027-01-05 16:46:42.580835'),
('one-request', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.586559', '2027-01-05 16:46:42.586559'),
('only-transport', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.590352', '2027-01-05 16:46:42.590352'),
('parcels', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.580835', '2027-01-05 16:46:42.580835'),
('sales', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.580835', '2027-01-05 16:46:42.580835'),
('shop.http', 'vm/10795', '', '2027-01-05 16:46:37.843693', '2027-01-05 16:46:42.581588'),
('versions', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:42.580835', '2027-01-05 16:46:42.580835');
CREATE TABLE `sekali_receipts` (
  `consumer` varbinary(255) NOT NULL,
  `event_id` varbinary(255) NOT NULL,
  `message_key` varbinary(255) NOT NULL,
  `skipped` tinyint(1) NOT NULL,
  `retry_at` datetime(6) DEFAULT NULL,
  `noted_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`event_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_receipts (`consumer`, `event_id`, `message_key`, `skipped`, `retry_at`, `noted_at`) VALUES
('', 'late 1 862417b9e7c3720bcb3263cd873b09892d787823b6f9a0f453e42824c5a4d4b6', 'events', '0', NULL, '2027-01-05 16:46:44.155755'),
('sales', 'retried', '', '0', '2027-01-05 17:46:42.546756', '2027-01-05 16:46:42.546803');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_restores (`id`, `restored_at`, `phase`, `changed_at`) VALUES
('1', '2027-01-05 16:46:39.000000', 'replay', '2027-01-05 16:46:41.714543');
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
('replay', '2', '2');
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
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', 'f7307ef2-dede-415c-815b-e2c27c3d702c', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A37.973Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-05 16:46:38.006442', '2126-12-12 16:46:38.006442'),
('2', 'retried', 'sales', '89036b32-de80-4674-817f-a1a234cffd43', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A37.985Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-05 16:46:38.022370', '2126-12-12 16:46:38.022370'),
('3', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', '494364ff-1bfb-4f64-a528-1af9f133db10', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-05T16%3A46%3A37.973Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-05 16:46:38.022370', '2126-12-12 16:46:38.022370'),
('5', '8b077796-a3d7-8d14-ad9f-f9748712e342', 'events', 'f9960025-96fa-4146-9d25-d050d200d1b6', 'amqp-content-type=application%2Fjson&correlation_id=retried&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=retried&sekali_first_time=2027-01-05T16%3A46%3A37.985Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-05 16:46:38.029130', '2126-12-12 16:46:38.029130'),
('6', 'deferred', 'sales', '407ac511-2b26-4ac2-8251-1389bf387378', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A42.562Z&sekali_id_topics=a364e89a%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"deferred"}', 'shop', '2027-01-05 16:46:42.569264', '2126-12-12 16:46:42.569264');
CREATE TABLE `sekali_subscriptions` (
  `consumer` varbinary(255) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `broker` blob NOT NULL,
  `outbox_owner` blob NOT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `derives_since` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`consumer`,`topic`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_subscriptions (`consumer`, `topic`, `broker`, `outbox_owner`, `first_horizon`, `derives_since`) VALUES
('find-by', '', 'shop', '', '2027-01-05 16:46:37.814818', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2027-01-05 16:46:37.814818', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2027-01-05 16:46:37.752588', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2027-01-05 16:46:37.752588', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2027-01-05 16:46:37.568565', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2027-01-05 16:46:37.568565', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2027-01-05 16:46:37.715154', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2027-01-05 16:46:37.715154', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2027-01-05 16:46:37.779954', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2027-01-05 16:46:37.779954', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2027-01-05 16:46:37.504528', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2027-01-05 16:46:37.504528', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2027-01-05 16:46:37.424762', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2027-01-05 16:46:37.424762', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2027-01-05 16:46:37.655148', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2027-01-05 16:46:37.655148', '2000-01-01 00:00:00.000000');
