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
('sales', 'processed', '2026-12-29 00:23:21.514342', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181);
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
('1', '2026-12-29 00:23:19.785452', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2026-12-29 00:23:20.017912', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2026-12-29 00:23:20.234446', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2026-12-29 00:23:20.480841', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2026-12-29 00:23:20.626976', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2026-12-29 00:23:20.758998', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2026-12-29 00:23:20.906049', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2026-12-29 00:23:21.057387', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2026-12-29 00:23:23.405890', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-hold', '', '', 'restore of 2026-12-29T00:23:23Z'),
('10', '2026-12-29 00:23:26.451023', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'recover-replay', '', '', 'restore of 2026-12-29T00:23:23Z'),
('11', '2026-12-29 00:23:27.918941', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay', 'sales', '', '1 message of ["sales"] since 2026-12-29T00:23:19Z'),
('12', '2026-12-29 00:23:27.938536', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'replay-end', 'sales', '', '1 of 1 sent');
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
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.993543', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}'),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.699858', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}'),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.117047', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}'),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.578781', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}'),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.850641', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}'),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2026-12-29 00:23:19.904452', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}'),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:19.659142', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}'),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2026-12-29 00:23:19.389737', '[]', NULL, '', '', NULL, NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-29 00:23:20.352663', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}');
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
('sales', 0x0197C4A50E0200010100018FC4A50E0200010100, '[{"text":"busy","cause":"handler","count":1,"first":"2026-12-29T00:23:28.001378153Z","last":"2026-12-29T00:23:28.001378153Z"}]', '2026-12-29 00:23:28.068200');
CREATE TABLE `sekali_instances` (
  `id` varbinary(64) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `process` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `ended` tinyint(1) NOT NULL,
  `stalls` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_instances (`id`, `service`, `process`, `ended`, `stalls`, `seen`) VALUES
('FF74KP4N6FHTNPM2VVAGWJF2SP', 'shop', 'vm/31911', '0', 'null', '2026-12-29 00:23:28.265848'),
('IVT6QO2VLVR6ST5SP3EUQYTFN4', 'shop', 'vm/31911', '0', 'null', '2026-12-29 00:23:21.703001');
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
('moves', 0x016669727374, '1', '2026-12-29 00:23:26.587541'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-29 00:23:20.268848'),
('versions', 0x016669727374, '0', '2026-12-29 00:23:26.634938'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-29 00:23:20.506843');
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
('1', '2026-12-29 00:23:28.040137', 'sekali retry', 'deferred', 'sales', 'afb8dbc7-2227-438d-a630-babf1618f7c2', 'amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=afb8dbc7-2227-438d-a630-babf1618f7c2&amqp-timestamp=2026-12-29T00%3A23%3A28Z&amqp-type=sold&sekali-attempt=0&sekali-deferred=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BYP-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkYWZiOGRiYzctMjIyNy00MzhkLWE2MzAtYmFiZjE2MThmN2MyAQ8BAAAADuLE9IAAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFEHNla2FsaV9pZF90b3BpY3MCBnN0cmluZwwQAA5hMzY0ZTg5YSZzYWxlcwIAABdfd2F0ZXJtaWxsX21lc3NhZ2VfdXVpZAIGc3RyaW5nDCYAJGFmYjhkYmM3LTIyMjctNDM4ZC1hNjMwLWJhYmYxNjE4ZjdjMgIAAAZ0ZW5hbnQCBnN0cmluZwwHAAVub3J0aAIAABFzZWthbGlfZmlyc3RfdGltZQIGc3RyaW5nDBoAGDIwMjYtMTItMjlUMDA6MjM6MjguMDExWgIAAAhldmVudF9pZAIGc3RyaW5nDAoACGRlZmVycmVkAgAAAAA&sekali-direct=1&sekali-exchange=&sekali-queue=sales&sekali-routing-key=sales&sekali_first_time=2026-12-29T00%3A23%3A28.011Z&sekali_id_topics=a364e89a%26sales&tenant=north', '{"name":"deferred"}', '2026-12-29 00:23:28.040137', NULL);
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
('0', '0aa963f5-031e-11f2-9194-02fc00000001', '', '2026-12-29 00:23:16.467849');
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('find-by', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.701207', '2026-12-29 00:23:28.106616'),
('may-repeat', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.656899', '2026-12-29 00:23:28.091138'),
('moves', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.623584', '2026-12-29 00:23:28.065228'),
('one-request', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.637102', '2026-12-29 00:23:28.079046'),
('only-transport', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.684035', '2026-12-29 00:23:28.094893'),
('parcels', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.623584', '2026-12-29 00:23:28.065228'),
('sales', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.623584', '2026-12-29 00:23:28.065228'),
('shop.http', 'vm/31911', '', '2026-12-29 00:23:21.615586', '2026-12-29 00:23:28.059480'),
('versions', 'vm/31911+KeepSent', 'ended', '2026-12-29 00:23:21.623584', '2026-12-29 00:23:28.065228');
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
('sales', 'retried', '', '0', '2026-12-29 01:23:28.003858', '2026-12-29 00:23:28.058283');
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
('1', '2026-12-29 00:23:23.000000', 'replay', '2026-12-29 00:23:26.448312');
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
('inbox', '4', '2'),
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
('1', 'processed', 'sales', '387ede73-0f32-4a4e-a312-98749b0880c0', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-29T00%3A23%3A21.434Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-29 00:23:21.526869', '2126-12-05 00:23:21.526869'),
('2', 'retried', 'sales', '3f2b8ae9-f85d-4063-8cc0-7a704f761c9c', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-29T00%3A23%3A21.443Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2026-12-29 00:23:21.526869', '2126-12-05 00:23:21.526869'),
('4', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', '5eafe32b-fef6-4505-8963-c50f0f56f532', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2026-12-29T00%3A23%3A21.434Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-29 00:23:21.557846', '2126-12-05 00:23:21.557846'),
('5', '8b077796-a3d7-8d14-ad9f-f9748712e342', 'events', 'ba0b2c62-f24a-4ac2-8204-2b238d2fb5fc', 'amqp-content-type=application%2Fjson&correlation_id=retried&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=retried&sekali_first_time=2026-12-29T00%3A23%3A21.443Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"retried"}', 'shop', '2026-12-29 00:23:21.574013', '2126-12-05 00:23:21.574013'),
('6', 'deferred', 'sales', 'afb8dbc7-2227-438d-a630-babf1618f7c2', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-29T00%3A23%3A28.011Z&sekali_id_topics=a364e89a%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"deferred"}', 'shop', '2026-12-29 00:23:28.036184', '2126-12-05 00:23:28.036184');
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
('find-by', '', 'shop', '', '2026-12-29 00:23:20.993543', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2026-12-29 00:23:20.993543', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2026-12-29 00:23:20.699858', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2026-12-29 00:23:20.699858', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2026-12-29 00:23:20.117047', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2026-12-29 00:23:20.117047', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2026-12-29 00:23:20.578781', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2026-12-29 00:23:20.578781', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2026-12-29 00:23:20.850641', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2026-12-29 00:23:20.850641', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2026-12-29 00:23:19.904452', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2026-12-29 00:23:19.904452', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2026-12-29 00:23:19.659142', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2026-12-29 00:23:19.659142', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2026-12-29 00:23:20.352663', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2026-12-29 00:23:20.352663', '2000-01-01 00:00:00.000000');
