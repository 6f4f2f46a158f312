CREATE TABLE `applied` (
  `name` varchar(50) NOT NULL,
  `version` int(11) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`name`, `version`) VALUES
('POST json', '0'),
('POST form', '0'),
('POST multipart', '0'),
('POST bytes', '0'),
('POST declined', '0'),
('POST erased', '0'),
('from zero', '0'),
('processed', '0'),
('parcel', '0'),
('moved', '1');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('moves', '01a2e6be-d173-7d7d-9d67-ec01296a61a7', '2027-01-05 16:46:34.900917', 0x01ED5D0ACDCF97A76B1CAB84616C2A2CE6, 0x018C3A0973B4ACD179370DABE054212CF981),
('parcels', 'parcel', '2027-01-05 16:46:34.898784', 0x0115459D607782C05092B87E29FE105A66, 0x019455E757BA031CB11FE6A2598BD50ACA),
('sales', 'processed', '2027-01-05 16:46:34.894892', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181),
('shop.http', 'north%2F100%25/bytes', '2027-01-05 16:46:34.836939', 0x01B9361466CBA3BE1B4706DEA2E591686C, 0x01B9361466CBA3BE1B4706DEA2E591686C),
('shop.http', 'north%2F100%25/declined', '2027-01-05 16:46:34.839128', 0x015488D0A428AADA4A80A0DEFEE3283C08, 0x015488D0A428AADA4A80A0DEFEE3283C08),
('shop.http', 'north%2F100%25/erased', '2027-01-05 16:46:34.840586', 0x010D15AD6343B576DC8CC38E91119BD418, 0x010D15AD6343B576DC8CC38E91119BD418),
('shop.http', 'north%2F100%25/form', '2027-01-05 16:46:34.833262', 0x01447E8041FCA042EAA184BD84DA139878, 0x01447E8041FCA042EAA184BD84DA139878),
('shop.http', 'north%2F100%25/json', '2027-01-05 16:46:34.824917', 0x01AE3B38117A1A432F42425959380A1AAE, 0x01AE3B38117A1A432F42425959380A1AAE),
('shop.http', 'north%2F100%25/multipart', '2027-01-05 16:46:34.834523', 0x01271EA0069C52FB8B2240A667B1680A9C, 0x01D4A25A54090FE6C43A8EB15245CE18EF),
('versions', 'from zero/0', '2027-01-05 16:46:34.870568', 0x0124C0106535DD038FC16C07FF211365D8, 0x0113B7FA488C69E7DCF2C2BE27025C553A81);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`name`, `sent_key`) VALUES
('may-repeat', 'HNGWOU222WPIV7NUIHC675HESA'),
('find-by', 'CED7S76D4KY6T7L7VQ3NYC4KGS'),
('one-request', 'CGMV5WENNP2FQSMLSYSIYGYF4N');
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
('1', '2027-01-05 16:46:34.234982', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2027-01-05 16:46:34.269756', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2027-01-05 16:46:34.317942', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2027-01-05 16:46:34.423673', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2027-01-05 16:46:34.527007', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2027-01-05 16:46:34.552992', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2027-01-05 16:46:34.581840', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2027-01-05 16:46:34.620826', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2027-01-05 16:46:34.860289', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '', 'north%2F100%25/erased', 'HTTP responses: 1');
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_calls (`id`, `consumer`, `message_key`, `fingerprint`, `call_key`, `requests`, `first_at`, `key_until`, `searchable`, `until_at`, `ahead`, `state`, `answer`, `content_print`, `answer_metadata`) VALUES
('1', 'may-repeat', 'may-repeat', 0x0133B08E5492FD4F4FFC5EA076B517FC6A, '86ef26dc-da2e-8f3a-b944-39a26f3e0133', '1', '2027-01-05 16:46:34.886857', NULL, '0', '2027-01-05 16:46:34.907893', '-1007', 'open', '{"key":"86ef26dc-da2e-8f3a-b944-39a26f3e0133","requests":1,"unkeyed":true}', 0x013E92634E1B00C433F32092808D0D897401268AD70EB5BC473781, NULL),
('2', 'one-request', 'one-request', 0x01DCD0638D93A68EA25D39D55FF32C98CE, '937ff960-37aa-82fe-9635-27d4f9855f73', '1', '2027-01-05 16:46:34.889307', NULL, '0', '2027-01-05 16:46:54.892994', '-1732', 'open', '{"key":"937ff960-37aa-82fe-9635-27d4f9855f73","requests":1,"remembers":3153600000000000000,"fenced":true,"keyed":true,"sent":[{"key":"CGMV5WENNP2FQSMLSYSIYGYF4N","header":"Idempotency-Key","step":"937ff960-37aa-82fe-9635-27d4f9855f73","endpoint":"6b924ff588bf6a9a37fa363c","digest":"33f87bbc8aeba8254c2e7956"}]}', 0x01A74A67B54584C4F05FF070A354C064BA01268AD70EB5BC473781, NULL),
('3', 'find-by', 'find-by', 0x01DD6D7AB4C513A6DD038F231938DB867D, '52f0869a-cb83-823c-8ac0-814836d33c1a', '1', '2027-01-05 16:46:34.895385', NULL, '0', '2027-01-05 16:46:54.898484', '-4781', 'open', '{"key":"52f0869a-cb83-823c-8ac0-814836d33c1a","requests":1,"unkeyed":true}', 0x016F834783E5072C9BF01656391B1AE04401268AD70EB5BC473781, NULL),
('4', 'only-transport', 'only-transport', 0x010C95BC72BAED537DE16E74F620F81E22, '702c222a-6065-80bc-a4bc-6aec0cfae4bf', '1', NULL, NULL, '0', '2027-01-05 16:46:34.904221', '-4451', 'open', NULL, 0x0171C4786AE7EA66B5F9DABEBE003736C901268AD70EB5BC473781, NULL);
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
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.611041', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}', NULL, '25176c09b77e8b22 ', NULL, '2027-01-05 16:46:34.611041', NULL, NULL, NULL, NULL, '2027-01-05 16:46:34.682457', NULL, NULL),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.547646', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}', NULL, '9dd82929efaf6c51 ', NULL, '2027-01-05 16:46:34.547646', NULL, NULL, NULL, NULL, '2027-01-05 16:46:34.669383', NULL, NULL),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.289614', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}', NULL, '0b71963a66ef7587 ', NULL, '2027-01-05 16:46:34.289614', NULL, NULL, NULL, NULL, '2027-01-05 16:46:35.143949', NULL, NULL),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.493420', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}', NULL, 'ce02302b6e54ab43 ', NULL, '2027-01-05 16:46:34.493420', NULL, NULL, NULL, NULL, '2027-01-05 16:46:34.654610', NULL, NULL),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.571073', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}', NULL, 'd0f27b13fca10b66 ', NULL, '2027-01-05 16:46:34.571073', NULL, NULL, NULL, NULL, '2027-01-05 16:46:34.677723', NULL, NULL),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2027-01-05 16:46:34.261054', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}', NULL, '26100befcb9dd503 ', NULL, '2027-01-05 16:46:34.261054', NULL, NULL, NULL, NULL, '2027-01-05 16:46:35.143949', NULL, NULL),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.224129', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 ', NULL, '2027-01-05 16:46:34.224129', NULL, NULL, NULL, NULL, '2027-01-05 16:46:35.143949', NULL, NULL),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2027-01-05 16:46:34.138650', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-05 16:46:34.138650', NULL, NULL, NULL, NULL, '2027-01-05 16:46:35.143949', NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-05 16:46:34.364246', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}', NULL, '9816d7abbd046fe1 ', NULL, '2027-01-05 16:46:34.364246', NULL, NULL, NULL, NULL, '2027-01-05 16:46:35.143949', NULL, NULL);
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
('1', '1', '2027-01-05 16:46:34.926851', 'collected', 'waiting', '', '', '', 'handle sales/"dead": no such item');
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
('1', 'waiting', '03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564', 'sales', 'shop', 'sales.dlq', 'sales', 'dead', '', 0x010A3D2A4AAD431E7B452627A83AF41620, '0', 0x010A3D2A4AAD431E7B452627A83AF41620, 'failed', 'handle sales/"dead": no such item', 'f3c09dbb44b27ff6', 'handle sales/"#": no such item', '1', '2027-01-05 16:46:34.915016', '2027-01-05 16:46:34.915035', '2027-01-05 16:46:34.913501', '2027-01-05 16:46:34.926448', '2027-01-05 16:46:34.926448', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x014110532466643233326362322D373932322D346336322D613364612D3031346564386639336237635300530973616C65732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532466643233326362322D373932322D346336322D613364612D3031346564386639336237635304736F6C64530053004202420054000000006B3D1E6A4610175F77617465726D696C6C5F6D6573736167655F75756964532466643233326362322D373932322D346336322D613364612D303134656438663933623763086576656E745F69645304646561640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30355431363A34363A33342E3931333530315A0F73656B616C692D636F6E73756D6572530573616C65730E73656B616C692D646965642D6174531D323032372D30312D30355431363A34363A33342E39313530333531325A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303130613364326134616164343331653762343532363237613833616634313632301473656B616C692D66697273742D6661696C757265531E323032372D30312D30355431363A34363A33342E3931353031363134325A1173656B616C692D6C65747465722D6B65795304646561640C73656B616C692D7175657565530573616C65730D73656B616C692D726561736F6E532168616E646C652073616C65732F2264656164223A206E6F2073756368206974656D1273656B616C692D726F7574696E672D6B6579530573616C65731173656B616C695F66697273745F74696D655318323032372D30312D30355431363A34363A33342E3836355A1073656B616C695F69645F746F70696373530E65643235343932342673616C65730674656E616E7453056E6F727468, '{"name":"dead"}', '1');
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-05T16:46:35.248553Z","seen":"2027-01-05T16:46:35.248553Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-05T16:46:35.537558Z","seen":"2027-01-05T16:46:35.537558Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-05T16:46:35.537558Z","seen":"2027-01-05T16:46:35.537558Z"}]', '2027-01-05 16:46:35.537849'),
('find-by', 0x01CE9AA60E000001010001CD9AA60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:34.91328009Z","last":"2027-01-05T16:46:34.91328009Z"}]', '2027-01-05 16:46:35.177509'),
('may-repeat', 0x01CE9AA60E000001010001CD9AA60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:34.908694091Z","last":"2027-01-05T16:46:34.908694091Z"}]', '2027-01-05 16:46:35.177509'),
('moves', 0x01CE9AA60E010000000001CD9AA60E0100000000, 'null', '2027-01-05 16:46:35.177509'),
('one-request', 0x01CE9AA60E000001010001CD9AA60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:34.912615589Z","last":"2027-01-05T16:46:34.912615589Z"}]', '2027-01-05 16:46:35.177509'),
('only-transport', 0x01CE9AA60E000001010001CD9AA60E0000010100, '[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-05T16:46:34.905021924Z","last":"2027-01-05T16:46:34.905021924Z"}]', '2027-01-05 16:46:35.177509'),
('parcels', 0x01CE9AA60E010000000001CD9AA60E0100000000, 'null', '2027-01-05 16:46:35.177509'),
('sales', 0x01CE9AA60E020102020101CD9AA60E0201020201, '[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-05T16:46:34.914545788Z","last":"2027-01-05T16:46:34.914545788Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:46:34.908383858Z","last":"2027-01-05T16:46:34.908383858Z"}]', '2027-01-05 16:46:35.177509'),
('shop.http', 0x01CE9AA60E060000000001CD9AA60E0600000000, 'null', '2027-01-05 16:46:35.177509'),
('versions', 0x01CE9AA60E010000000001CD9AA60E0100000000, 'null', '2027-01-05 16:46:35.177509');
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
('GKOJBM7HAOZSBEE6MHW5FL3CFS', 'shop', 'vm/10795', '0', 'null', '2027-01-05 16:46:35.343883', NULL, '35b35e1ad75645d1', '{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}'),
('QULOOU6XRTVAZBRZDBQ74BZYPV', 'shop', 'vm/10795', '1', 'null', '2027-01-05 16:46:35.538737', NULL, NULL, NULL);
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
('moves', 0x01636F756E7465722F3565646431383332646632356532663161373235383563306565353563316535, '5649098822286217243', '2027-01-05 16:46:34.905088'),
('moves', 0x016669727374, '1', '2027-01-05 16:46:34.321208'),
('moves', 0x016E616D65732F346536356131373264623732393031622F3030303073746F636B2B25453225393825393525343039303532663864322D303932372D3131, '5649098822286217243', '2027-01-05 16:46:34.897217'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-05 16:46:34.322072'),
('moves', 'moved', '1', '2027-01-05 16:46:35.403834'),
('versions', 0x016669727374, '0', '2027-01-05 16:46:34.454178'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-05 16:46:34.455970'),
('versions', 'from zero', '0', '2027-01-05 16:46:35.375535');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_held (`id`, `consumer`, `group_key`, `number`, `digest`, `message_key`, `message`, `held_at`) VALUES
('1', 'versions', 'from zero', '2', 0xA0691891A6CD064B3E09C6E8B85B87AAFE4726FD4694C09ADDE88A643EB7D134, 'from zero/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0108FF8002040C73656B616C695F67726F75700966726F6D207A65726F0D73656B616C695F6E756D626572013210616D71702D726F7574696E672D6B65790876657273696F6E73086576656E745F69640B66726F6D207A65726F2F3201207B226E616D65223A2266726F6D207A65726F222C2276657273696F6E223A327D0301010876657273696F6E73020876657273696F6E7301000101057461626C6503000203086576656E745F69640206737472696E670C0D000B66726F6D207A65726F2F320200000C73656B616C695F67726F75700206737472696E670C0B000966726F6D207A65726F0200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-05 16:46:34.901753');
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
) ENGINE=InnoDB AUTO_INCREMENT=13 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('11', '01a2e6be-d416-75e5-b839-1344e88d7593', 'moves', '2b9c3411-52af-4eda-830b-d30fee1f11b8', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-d416-75e5-b839-1344e88d7593&sekali_counter=stock+%E2%98%95%409052f8d2-0927-11&sekali_first_time=2027-01-05T16%3A46%3A35.542Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3', '{"name":"moved","version":3}', '2027-01-05 16:46:35.543245', NULL),
('12', 'unsent', 'sales', '27d38727-044a-44b5-ae63-a217ac2157ba', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A35.543Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"unsent"}', '2027-01-05 16:46:35.543901', NULL);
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
('1', '2020-02-03 04:05:06.000000', 'due', 'due', 'sales', '1ee887f2-b970-4bb0-b08e-459858e43716', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A35.544Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"due"}', '2027-01-05 16:46:35.544569', NULL);
CREATE TABLE `sekali_outbox_numbers` (
  `counter` varbinary(255) NOT NULL,
  `last_number` bigint(20) NOT NULL,
  PRIMARY KEY (`counter`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_numbers (`counter`, `last_number`) VALUES
('213b10928ba3b162d18ae9d60e1887ed33e6a2f4a03e17f47e65750619b1798e', '3');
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
('0', '9052f8d2-0927-11f2-88bb-02fc00000001', '', '2027-01-05 16:46:33.163617', NULL, NULL);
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
('find-by', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.232892', '2027-01-05 16:46:35.232892'),
('may-repeat', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.198423', '2027-01-05 16:46:35.198423'),
('moves', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.160915', '2027-01-05 16:46:35.160915'),
('one-request', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.178980', '2027-01-05 16:46:35.178980'),
('only-transport', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.217500', '2027-01-05 16:46:35.217500'),
('parcels', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.160915', '2027-01-05 16:46:35.160915'),
('sales', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.160915', '2027-01-05 16:46:35.160915'),
('shop.http', 'vm/10795', '', '2027-01-05 16:46:34.650963', '2027-01-05 16:46:35.163275'),
('versions', 'vm/10795+KeepSent', 'ended', '2027-01-05 16:46:35.160915', '2027-01-05 16:46:35.160915');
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
('find-by', 'find-by', '', '0', '2027-01-05 17:46:34.926019', '2027-01-05 16:46:35.114837'),
('may-repeat', 'may-repeat', '', '0', '2027-01-05 17:46:34.921823', '2027-01-05 16:46:35.114837'),
('one-request', 'one-request', '', '0', '2027-01-05 17:46:34.927462', '2027-01-05 16:46:35.114837'),
('only-transport', 'only-transport', '', '0', '2027-01-05 17:46:34.919059', '2027-01-05 16:46:35.114837'),
('parcels', '01a2e6be-d172-7963-910d-67ce409b2389', 'parcel', '0', NULL, '2027-01-05 16:46:35.114837'),
('sales', 'dead', '', '0', '2027-01-05 16:46:34.928748', '2027-01-05 16:46:35.114837'),
('sales', 'retried', '', '0', '2027-01-05 17:46:34.923358', '2027-01-05 16:46:35.114837'),
('sales', 'skipped', '', '1', NULL, '2027-01-05 16:46:35.114837');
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
('north%2F100%25/bytes', 'shop.http', 0x01B9361466CBA3BE1B4706DEA2E591686C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0xFF00275C, '2027-01-05 16:46:34.838279'),
('north%2F100%25/declined', 'shop.http', 0x015488D0A428AADA4A80A0DEFEE3283C08, '402', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'no money', '2027-01-05 16:46:34.839659'),
('north%2F100%25/form', 'shop.http', 0x01447E8041FCA042EAA184BD84DA139878, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'price=1.50&item=kopi', '2027-01-05 16:46:34.833952'),
('north%2F100%25/json', 'shop.http', 0x01AE3B38117A1A432F42425959380A1AAE, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x7B226974656D223A226B6F706920E29895222C227072696365223A312E35307D, '2027-01-05 16:46:34.829468'),
('north%2F100%25/multipart', 'shop.http', 0x01271EA0069C52FB8B2240A667B1680A9C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x2D2D620D0A436F6E74656E742D446973706F736974696F6E3A20666F726D2D646174613B206E616D653D660D0A0D0A6B6F70690D0A2D2D622D2D, '2027-01-05 16:46:34.834970');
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
) ENGINE=InnoDB AUTO_INCREMENT=11 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', 'f345f25e-f11d-4246-b32c-46adb5b12f91', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.862Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('2', 'processed', 'sales', '620c8046-c934-4088-b67b-439d4beda06d', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.863Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('3', 'retried', 'sales', 'd4998028-6c89-4a15-af55-f1a4c870dac8', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.865Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('4', 'dead', 'sales', 'fd232cb2-7922-4c62-a3da-014ed8f93b7c', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.865Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"dead"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('5', 'skipped', 'sales', 'ad2e8165-b517-48ee-a19f-1fc3cdf2f40f', 'amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.866Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"skipped"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('6', '01a2e6be-d172-7963-910d-67ce409b2389', 'parcels', '77d269b9-2ea6-41ff-bc54-c37326ce922c', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.866Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&', '{"name":"parcel"}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('7', '01a2e6be-d173-7d7d-9d67-ec01296a61a7', 'moves', '98a5dcab-6bed-4142-b562-0e3a60a7183c', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-d173-7d7d-9d67-ec01296a61a7&sekali_counter=stock+%E2%98%95%409052f8d2-0927-11&sekali_first_time=2027-01-05T16%3A46%3A34.867Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1', '{"name":"moved","version":1}', 'shop', '2027-01-05 16:46:34.898961', '2126-12-12 16:46:34.898961'),
('8', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', 'ddb3bc03-7c1e-432d-8e71-bb669239ca70', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-05T16%3A46%3A34.862Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-05 16:46:34.913527', '2126-12-12 16:46:34.913527'),
('9', '01a2e6be-d3ec-77fc-bc02-0d60f9cb21f2', 'moves', '5a939108-b0a2-4891-8476-e24e0685b74f', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-d3ec-77fc-bc02-0d60f9cb21f2&sekali_counter=stock+%E2%98%95%409052f8d2-0927-11&sekali_first_time=2027-01-05T16%3A46%3A35.500Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2', '{"name":"moved","version":2}', 'shop', '2027-01-05 16:46:35.513491', '2126-12-12 16:46:35.513491'),
('10', 'lost', 'sales', 'a2b11120-15b3-4ea6-9183-46515fad4467', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A35.502Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"lost"}', 'shop', '2027-01-05 16:46:35.517849', '2126-12-12 16:46:35.517849');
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
('find-by', '', 'shop', '', '2027-01-05 16:46:34.611041', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2027-01-05 16:46:34.611041', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2027-01-05 16:46:34.547646', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2027-01-05 16:46:34.547646', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2027-01-05 16:46:34.289614', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2027-01-05 16:46:34.289614', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2027-01-05 16:46:34.493420', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2027-01-05 16:46:34.493420', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2027-01-05 16:46:34.571073', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2027-01-05 16:46:34.571073', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2027-01-05 16:46:34.261054', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2027-01-05 16:46:34.261054', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2027-01-05 16:46:34.224129', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2027-01-05 16:46:34.224129', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2027-01-05 16:46:34.364246', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2027-01-05 16:46:34.364246', '2000-01-01 00:00:00.000000');
