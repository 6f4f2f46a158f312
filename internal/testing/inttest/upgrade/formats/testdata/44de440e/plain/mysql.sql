CREATE TABLE `applied` (
  `id` varchar(50) DEFAULT NULL,
  `shipment` varchar(50) DEFAULT NULL,
  `invoice` varchar(50) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`id`, `shipment`, `invoice`) VALUES
('sent', '2f6f1ae1-da3e-4740-bb52-5e8c3e91f8ab', 'b8a88bef-b444-4fa3-b953-d14468a39681'),
('by-uuid', '8092a910-e9dd-4781-ba4b-cfa9c13cb0a6', 'dc9ad3ee-02c2-4d11-b466-771cc1dca109'),
('silent', '1ed11751-f4b6-43c7-b63c-c174a954f992', 'a4648bfd-6dfb-4593-848a-9ab5ba9c6e20'),
('failed', '1b60ff1a-b229-485c-a41b-490880b85cf7', '42fbef33-4e56-44e1-9474-eafd669c408e'),
('half-sent', '670be20d-ca19-4eca-8bcf-b7c3c644f324', 'a6e176c5-ccef-418c-8fa6-258ed636441d'),
('died', 'b31edd2c-5e34-4437-994d-0a627d6df58a', '17d69ebd-c1c3-4189-9a73-4e5db928aee9');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('stock', 'died', '2027-01-09 18:19:37.492224', 0x015DDF61F4D52F255942217BF9578854A3, 0x015DDF61F4D52F255942217BF9578854A381),
('stock', 'failed', '2027-01-09 18:19:36.376930', 0x015D28A90F4498A81461EFBAF6F628A19D, 0x015D28A90F4498A81461EFBAF6F628A19D81),
('stock', 'half-sent', '2027-01-09 18:19:37.025312', 0x01A30EF22384B7C815DCF32C0F6E656110, 0x01A30EF22384B7C815DCF32C0F6E65611081),
('stock', 'sent', '2027-01-09 18:19:36.132095', 0x017AFBB3347FB7252E533D58D99D72D910, 0x017AFBB3347FB7252E533D58D99D72D91081),
('stock', 'silent', '2027-01-09 18:19:36.157654', 0x015A9B9FC8E986CC2FC9439778B39F965E, 0x015A9B9FC8E986CC2FC9439778B39F965E81),
('stock', 'uuid of by-uuid', '2027-01-09 18:19:36.148959', 0x0188BBD0619D10A08D2FF9F2A94E02D1A2, 0x0188BBD0619D10A08D2FF9F2A94E02D1A283);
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
('1', '2027-01-09 18:19:36.130254', 'sekali', 'registered', 'first-ordering', 'stock', '', 'off', NULL, NULL);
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
('stock', 'shop', 'purchases', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:36.117043', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-09 18:19:36.117043', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
CREATE TABLE `sekali_crashes` (
  `subject` varbinary(32) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `alone` tinyint(1) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`subject`,`owner`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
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
INSERT INTO sekali_responses (`message_key`, `consumer`, `fingerprint`, `status`, `header`, `body`, `stored_at`) VALUES
('died', 'stock', '', '0', '', '[{"publisher":"events","topic":"invoices","uuid":"17d69ebd-c1c3-4189-9a73-4e5db928aee9","metadata":{"a\\u0026b=c":"MTAwJSDimJUrCg==","event_id":"ZXZlbnQgZGllZA==","name":"ZGllZA=="},"payload":"ZGllZAD/J1zimJU="},{"returned":true,"uuid":"b31edd2c-5e34-4437-994d-0a627d6df58a","metadata":{"tenant":"bm9ydGgg4piV"},"payload":"ZGllZA=="}]', '2027-01-09 18:19:37.502445'),
('failed', 'stock', '', '0', '', '[{"publisher":"events","topic":"invoices","uuid":"42fbef33-4e56-44e1-9474-eafd669c408e","metadata":{"a\\u0026b=c":"MTAwJSDimJUrCg==","event_id":"ZXZlbnQgZmFpbGVk","name":"ZmFpbGVk"},"payload":"ZmFpbGVkAP8nXOKYlQ=="},{"returned":true,"uuid":"1b60ff1a-b229-485c-a41b-490880b85cf7","metadata":{"tenant":"bm9ydGgg4piV"},"payload":"ZmFpbGVk"}]', '2027-01-09 18:19:36.381780'),
('half-sent', 'stock', '', '0', '', '[{"publisher":"events","topic":"invoices","uuid":"a6e176c5-ccef-418c-8fa6-258ed636441d","metadata":{"a\\u0026b=c":"MTAwJSDimJUrCg==","event_id":"ZXZlbnQgaGFsZi1zZW50","name":"aGFsZi1zZW50"},"payload":"aGFsZi1zZW50AP8nXOKYlQ=="},{"returned":true,"uuid":"670be20d-ca19-4eca-8bcf-b7c3c644f324","metadata":{"tenant":"bm9ydGgg4piV"},"payload":"aGFsZi1zZW50"}]', '2027-01-09 18:19:37.033633'),
('sent', 'stock', '', '0', '', '[{"publisher":"events","topic":"invoices","uuid":"b8a88bef-b444-4fa3-b953-d14468a39681","metadata":{"a\\u0026b=c":"MTAwJSDimJUrCg==","event_id":"ZXZlbnQgc2VudA==","name":"c2VudA=="},"payload":"c2VudAD/J1zimJU="},{"returned":true,"uuid":"2f6f1ae1-da3e-4740-bb52-5e8c3e91f8ab","metadata":{"tenant":"bm9ydGgg4piV"},"payload":"c2VudA=="}]', '2027-01-09 18:19:36.138995'),
('uuid of by-uuid', 'stock', '', '0', '', '[{"publisher":"events","topic":"invoices","uuid":"dc9ad3ee-02c2-4d11-b466-771cc1dca109","metadata":{"a\\u0026b=c":"MTAwJSDimJUrCg==","event_id":"ZXZlbnQgYnktdXVpZA==","name":"YnktdXVpZA=="},"payload":"YnktdXVpZAD/J1zimJU="},{"returned":true,"uuid":"8092a910-e9dd-4781-ba4b-cfa9c13cb0a6","metadata":{"tenant":"bm9ydGgg4piV"},"payload":"YnktdXVpZA=="}]', '2027-01-09 18:19:36.153397');
CREATE TABLE `sekali_schema` (
  `component` varchar(32) NOT NULL,
  `version` int(11) NOT NULL,
  `oldest_reader` int(11) NOT NULL,
  PRIMARY KEY (`component`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_schema (`component`, `version`, `oldest_reader`) VALUES
('endpoint', '9', '2'),
('inbox', '9', '2');
