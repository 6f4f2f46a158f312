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
('sales', 'processed', '2026-12-31 19:36:39.817846', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181);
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
('1', '2026-12-31 19:36:37.228610', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2026-12-31 19:36:37.400068', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2026-12-31 19:36:37.900793', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2026-12-31 19:36:38.224471', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2026-12-31 19:36:38.420104', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2026-12-31 19:36:38.587777', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2026-12-31 19:36:38.820353', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2026-12-31 19:36:39.009701', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2026-12-31 19:36:42.589976', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-hold', '', '', 'restore of 2026-12-31T19:36:41Z'),
('10', '2026-12-31 19:36:46.068265', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-replay', '', '', 'restore of 2026-12-31T19:36:41Z'),
('11', '2026-12-31 19:36:49.404832', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay', 'sales', '', '1 message of ["sales"] since 2026-12-31T19:36:37Z'),
('12', '2026-12-31 19:36:49.599774', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay-end', 'sales', '', '1 of 1 sent, then it was interrupted or failed');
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
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_consumers (`name`, `service`, `queue`, `key_rule`, `mode`, `horizon`, `former_names`, `paused_since`, `paused_by`, `paused_why`, `purger`, `purger_until`, `queue_topology`) VALUES
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:38.968938', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}'),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:38.515223', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}'),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:37.442515', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}'),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:38.311910', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}'),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:38.672870', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}'),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2026-12-31 19:36:37.333835', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}'),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:37.127300', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}'),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2026-12-31 19:36:37.047463', '[]', NULL, '', '', NULL, NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:38.117000', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}');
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
  KEY `sekali_dead_letters_key` (`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":2,"since":"2026-12-31T19:36:40.065882Z","seen":"2026-12-31T19:36:40.065882Z"}]', '2026-12-31 19:36:40.066902'),
('sales', 0x01D8E3A50E020001010001D2E3A50E0200010100, '[{"text":"busy","cause":"handler","count":1,"first":"2026-12-31T19:36:49.564471538Z","last":"2026-12-31T19:36:49.564471538Z"}]', '2026-12-31 19:36:49.756290');
CREATE TABLE `sekali_instances` (
  `id` varbinary(64) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `process` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `ended` tinyint(1) NOT NULL,
  `stalls` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  `notices` text DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_instances (`id`, `service`, `process`, `ended`, `stalls`, `seen`, `notices`) VALUES
('MP6B5FIE2MALJXZV6ASUF7TPLH', 'shop', 'vm/2788', '0', 'null', '2026-12-31 19:36:48.901055', NULL),
('ROTB4CJPITODPC5LFG37ALGABE', 'shop', 'vm/2788', '0', 'null', '2026-12-31 19:36:49.777541', NULL);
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
('moves', 0x016669727374, '1', '2026-12-31 19:36:46.699164'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-31 19:36:38.008240'),
('versions', 0x016669727374, '0', '2026-12-31 19:36:46.900545'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-31 19:36:38.250693');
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
('1', '2026-12-31 19:36:49.705516', 'sekali retry', 'deferred', 'sales', '04444f69-947f-4bd2-97f6-dcd931ec462f', 'amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=04444f69-947f-4bd2-97f6-dcd931ec462f&amqp-timestamp=2026-12-31T19%3A36%3A49Z&amqp-type=sold&sekali-attempt=0&sekali-deferred=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BYP-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkMDQ0NDRmNjktOTQ3Zi00YmQyLTk3ZjYtZGNkOTMxZWM0NjJmAQ8BAAAADuLIpdEAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFBnRlbmFudAIGc3RyaW5nDAcABW5vcnRoAgAAEXNla2FsaV9maXJzdF90aW1lAgZzdHJpbmcMGgAYMjAyNi0xMi0zMVQxOTozNjo0OS42MTJaAgAAEHNla2FsaV9pZF90b3BpY3MCBnN0cmluZwwQAA5hMzY0ZTg5YSZzYWxlcwIAABdfd2F0ZXJtaWxsX21lc3NhZ2VfdXVpZAIGc3RyaW5nDCYAJDA0NDQ0ZjY5LTk0N2YtNGJkMi05N2Y2LWRjZDkzMWVjNDYyZgIAAAhldmVudF9pZAIGc3RyaW5nDAoACGRlZmVycmVkAgAAAAA&sekali-direct=1&sekali-exchange=&sekali-queue=sales&sekali-routing-key=sales&sekali_first_time=2026-12-31T19%3A36%3A49.612Z&sekali_id_topics=a364e89a%26sales&tenant=north', '{"name":"deferred"}', '2026-12-31 19:36:49.705516', NULL);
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
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`) VALUES
('0', '7d063298-0551-11f2-a698-02fc00000001', '', '2026-12-31 19:36:34.995207');
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('find-by', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.773673', '2026-12-31 19:36:49.773673'),
('may-repeat', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.767663', '2026-12-31 19:36:49.767663'),
('moves', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.747801', '2026-12-31 19:36:49.747801'),
('one-request', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.757998', '2026-12-31 19:36:49.757998'),
('only-transport', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.770018', '2026-12-31 19:36:49.770018'),
('parcels', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.747801', '2026-12-31 19:36:49.747801'),
('sales', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.747801', '2026-12-31 19:36:49.747801'),
('shop.http', 'vm/2788', '', '2026-12-31 19:36:40.004703', '2026-12-31 19:36:50.012280'),
('versions', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:49.747801', '2026-12-31 19:36:49.747801');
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
('sales', 'retried', '', '0', '2026-12-31 20:36:49.578655', '2026-12-31 19:36:49.578733');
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
('1', '2026-12-31 19:36:41.000000', 'replay', '2026-12-31 19:36:46.066459');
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
('dlq', '3', '2'),
('endpoint', '2', '2'),
('inbox', '5', '2'),
('order', '2', '2'),
('outbox', '3', '2'),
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
('1', 'processed', 'sales', '4b6a5914-648f-4c44-b5a8-de5c395159af', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A39.728Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-31 19:36:39.830056', '2126-12-07 19:36:39.830056'),
('2', 'retried', 'sales', '20d6c4d0-50ec-45f3-9aaa-5655173d886a', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A39.774Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2026-12-31 19:36:39.911816', '2126-12-07 19:36:39.911816'),
('3', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', 'd706556e-a13f-4450-973d-03bb46e517e9', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2026-12-31T19%3A36%3A39.728Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-31 19:36:39.911816', '2126-12-07 19:36:39.911816'),
('5', '8b077796-a3d7-8d14-ad9f-f9748712e342', 'events', '4e145734-8cd6-4268-9097-e3bbd46c8782', 'amqp-content-type=application%2Fjson&correlation_id=retried&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=retried&sekali_first_time=2026-12-31T19%3A36%3A39.774Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"retried"}', 'shop', '2026-12-31 19:36:39.938599', '2126-12-07 19:36:39.938599'),
('6', 'deferred', 'sales', '04444f69-947f-4bd2-97f6-dcd931ec462f', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A49.612Z&sekali_id_topics=a364e89a%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"deferred"}', 'shop', '2026-12-31 19:36:49.709005', '2126-12-07 19:36:49.709005');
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
('find-by', '', 'shop', '', '2026-12-31 19:36:38.968938', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2026-12-31 19:36:38.968938', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2026-12-31 19:36:38.515223', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2026-12-31 19:36:38.515223', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2026-12-31 19:36:37.442515', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2026-12-31 19:36:37.442515', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2026-12-31 19:36:38.311910', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2026-12-31 19:36:38.311910', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2026-12-31 19:36:38.672870', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2026-12-31 19:36:38.672870', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2026-12-31 19:36:37.333835', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2026-12-31 19:36:37.333835', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2026-12-31 19:36:37.127300', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2026-12-31 19:36:37.127300', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2026-12-31 19:36:38.117000', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2026-12-31 19:36:38.117000', '2000-01-01 00:00:00.000000');
