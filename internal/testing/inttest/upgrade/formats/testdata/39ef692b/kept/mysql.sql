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
('processed', '0'),
('from zero', '0'),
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
('moves', '01a2cd9a-9890-770c-941a-449d357fc470', '2026-12-31 19:36:30.705435', 0x01ED5D0ACDCF97A76B1CAB84616C2A2CE6, 0x018C3A0973B4ACD179370DABE054212CF981),
('parcels', 'parcel', '2026-12-31 19:36:30.679240', 0x0115459D607782C05092B87E29FE105A66, 0x019455E757BA031CB11FE6A2598BD50ACA),
('sales', 'processed', '2026-12-31 19:36:30.594969', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181),
('shop.http', 'north%2F100%25/bytes', '2026-12-31 19:36:30.375564', 0x01B9361466CBA3BE1B4706DEA2E591686C, 0x01B9361466CBA3BE1B4706DEA2E591686C),
('shop.http', 'north%2F100%25/declined', '2026-12-31 19:36:30.387900', 0x015488D0A428AADA4A80A0DEFEE3283C08, 0x015488D0A428AADA4A80A0DEFEE3283C08),
('shop.http', 'north%2F100%25/erased', '2026-12-31 19:36:30.401827', 0x010D15AD6343B576DC8CC38E91119BD418, 0x010D15AD6343B576DC8CC38E91119BD418),
('shop.http', 'north%2F100%25/form', '2026-12-31 19:36:30.332265', 0x01447E8041FCA042EAA184BD84DA139878, 0x01447E8041FCA042EAA184BD84DA139878),
('shop.http', 'north%2F100%25/json', '2026-12-31 19:36:30.312016', 0x01AE3B38117A1A432F42425959380A1AAE, 0x01AE3B38117A1A432F42425959380A1AAE),
('shop.http', 'north%2F100%25/multipart', '2026-12-31 19:36:30.356267', 0x01271EA0069C52FB8B2240A667B1680A9C, 0x01D4A25A54090FE6C43A8EB15245CE18EF),
('versions', 'from zero/0', '2026-12-31 19:36:30.615036', 0x0124C0106535DD038FC16C07FF211365D8, 0x0113B7FA488C69E7DCF2C2BE27025C553A81);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`name`, `sent_key`) VALUES
('one-request', 'FFES7M22AS5YREIQQ2EJD3D4K5'),
('may-repeat', 'Z3IKEROE2XDBAOWH4HUN3PYCYZ'),
('find-by', '7ZRUN7YFZVJWCKMDUEU2XXKMG4');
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
('1', '2026-12-31 19:36:29.097742', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2026-12-31 19:36:29.212830', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2026-12-31 19:36:29.388699', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2026-12-31 19:36:29.542682', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2026-12-31 19:36:29.637013', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2026-12-31 19:36:29.760356', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2026-12-31 19:36:29.911659', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2026-12-31 19:36:30.040704', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2026-12-31 19:36:30.560804', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '', 'north%2F100%25/erased', 'HTTP responses: 1');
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
('1', 'one-request', 'one-request', 0x01DCD0638D93A68EA25D39D55FF32C98CE, '76158ad4-6d07-8a1c-8b54-d7fb868bcbc8', '1', '2026-12-31 19:36:30.643394', NULL, '0', '2026-12-31 19:36:50.647136', '-964', 'open', '{"key":"76158ad4-6d07-8a1c-8b54-d7fb868bcbc8","requests":1,"remembers":3153600000000000000,"fenced":true,"keyed":true,"sent":[{"key":"FFES7M22AS5YREIQQ2EJD3D4K5","header":"Idempotency-Key","step":"76158ad4-6d07-8a1c-8b54-d7fb868bcbc8","endpoint":"6b924ff588bf6a9a37fa363c","digest":"da19ea0e0543be2059540d01"}]}', 0x01A74A67B54584C4F05FF070A354C064BA01268AD70EB5BC473781, NULL),
('2', 'may-repeat', 'may-repeat', 0x0133B08E5492FD4F4FFC5EA076B517FC6A, '7c08929e-08e4-8f49-b719-6ce554d10ae4', '1', '2026-12-31 19:36:30.660708', NULL, '0', '2026-12-31 19:36:30.710002', '-3212', 'open', '{"key":"7c08929e-08e4-8f49-b719-6ce554d10ae4","requests":1,"unkeyed":true}', 0x013E92634E1B00C433F32092808D0D897401268AD70EB5BC473781, NULL),
('3', 'only-transport', 'only-transport', 0x010C95BC72BAED537DE16E74F620F81E22, '09edda11-b717-83c3-be64-03f615d28980', '1', NULL, NULL, '0', '2026-12-31 19:36:30.688316', '-3345', 'open', NULL, 0x0171C4786AE7EA66B5F9DABEBE003736C901268AD70EB5BC473781, NULL),
('4', 'find-by', 'find-by', 0x01DD6D7AB4C513A6DD038F231938DB867D, '2738df72-95e6-839e-836c-eee07ae400ec', '1', '2026-12-31 19:36:30.678689', NULL, '0', '2026-12-31 19:36:50.693946', '-2348', 'open', '{"key":"2738df72-95e6-839e-836c-eee07ae400ec","requests":1,"unkeyed":true}', 0x016F834783E5072C9BF01656391B1AE04401268AD70EB5BC473781, NULL);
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
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.996741', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}'),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.708790', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}'),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.285977', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}'),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.600605', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}'),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.837601', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}'),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2026-12-31 19:36:29.159582', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}'),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.025058', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}'),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2026-12-31 19:36:28.920474', '[]', NULL, '', '', NULL, NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2026-12-31 19:36:29.461427', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}');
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
('1', '1', '2026-12-31 19:36:30.735361', 'collected', 'waiting', '', '', '', 'handle sales/"dead": no such item');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`) VALUES
('1', 'waiting', '03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564', 'sales', 'shop', 'sales.dlq', 'sales', 'dead', '', 0x010A3D2A4AAD431E7B452627A83AF41620, '0', 0x010A3D2A4AAD431E7B452627A83AF41620, 'failed', 'handle sales/"dead": no such item', 'f3c09dbb44b27ff6', 'handle sales/"#": no such item', '1', '2026-12-31 19:36:30.700920', '2026-12-31 19:36:30.700967', '2026-12-31 19:36:30.692630', '2026-12-31 19:36:30.731910', '2026-12-31 19:36:30.731910', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x014110532432316636666535642D616138392D343865372D616139392D3566336662633133653765635300530973616C65732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532432316636666535642D616138392D343865372D616139392D3566336662633133653765635304736F6C64530053004202420054000000006B36AEBE4610175F77617465726D696C6C5F6D6573736167655F75756964532432316636666535642D616138392D343865372D616139392D356633666263313365376563086576656E745F69645304646561640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531A323032362D31322D33315431393A33363A33302E36393236335A0F73656B616C692D636F6E73756D6572530573616C65730E73656B616C692D646965642D6174531E323032362D31322D33315431393A33363A33302E3730303936373931375A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303130613364326134616164343331653762343532363237613833616634313632301473656B616C692D66697273742D6661696C757265531E323032362D31322D33315431393A33363A33302E3730303932303039355A1173656B616C692D6C65747465722D6B65795304646561640C73656B616C692D7175657565530573616C65730D73656B616C692D726561736F6E532168616E646C652073616C65732F2264656164223A206E6F2073756368206974656D1273656B616C692D726F7574696E672D6B6579530573616C65731173656B616C695F66697273745F74696D655318323032362D31322D33315431393A33363A33302E3538335A1073656B616C695F69645F746F70696373530E65643235343932342673616C65730674656E616E7453056E6F727468, '{"name":"dead"}', '1');
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2026-12-31T19:36:31.147192Z","seen":"2026-12-31T19:36:31.147192Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2026-12-31T19:36:31.763807Z","seen":"2026-12-31T19:36:31.763807Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2026-12-31T19:36:31.763807Z","seen":"2026-12-31T19:36:31.763807Z"}]', '2026-12-31 19:36:31.764426'),
('find-by', 0x01D8E3A50E000001010001D2E3A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:30.71677015Z","last":"2026-12-31T19:36:30.71677015Z"}]', '2026-12-31 19:36:30.740938'),
('may-repeat', 0x01D8E3A50E000001010001D2E3A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:30.713252966Z","last":"2026-12-31T19:36:30.713252966Z"}]', '2026-12-31 19:36:30.740938'),
('moves', 0x01D8E3A50E010000000001D2E3A50E0100000000, 'null', '2026-12-31 19:36:30.740938'),
('one-request', 0x01D8E3A50E000001010001D2E3A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:30.692794263Z","last":"2026-12-31T19:36:30.692794263Z"}]', '2026-12-31 19:36:30.740938'),
('only-transport', 0x01D8E3A50E000001010001D2E3A50E0000010100, '[{"text":"failed before its request","cause":"handler","count":1,"first":"2026-12-31T19:36:30.693741697Z","last":"2026-12-31T19:36:30.693741697Z"}]', '2026-12-31 19:36:30.740938'),
('parcels', 0x01D8E3A50E010000000001D2E3A50E0100000000, 'null', '2026-12-31 19:36:30.740938'),
('sales', 0x01D8E3A50E020102020101D2E3A50E0201020201, '[{"text":"no such item","cause":"rejected","count":1,"first":"2026-12-31T19:36:30.698762945Z","last":"2026-12-31T19:36:30.698762945Z"},{"text":"busy","cause":"handler","count":1,"first":"2026-12-31T19:36:30.683921023Z","last":"2026-12-31T19:36:30.683921023Z"}]', '2026-12-31 19:36:30.740938'),
('shop.http', 0x01D8E3A50E060000000001D2E3A50E0600000000, 'null', '2026-12-31 19:36:30.740938'),
('versions', 0x01D8E3A50E010000000001D2E3A50E0100000000, 'null', '2026-12-31 19:36:30.740938');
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
('2MAA5T3CWN24CMY34SO6XVGDWP', 'shop', 'vm/2788', '1', 'null', '2026-12-31 19:36:31.777205', NULL),
('Y6GBIT4A2MYR4WPUUFLP3EWF6H', 'shop', 'vm/2788', '0', 'null', '2026-12-31 19:36:31.156332', NULL);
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
('moves', 0x01636F756E7465722F3565646431383332646632356532663161373235383563306565353563316535, '4009862487025356197', '2026-12-31 19:36:30.718076'),
('moves', 0x016669727374, '1', '2026-12-31 19:36:29.400122'),
('moves', 0x016E616D65732F333761356534616664313466386461352F3030303073746F636B2B25453225393825393525343037383631633864652D303535312D3131, '4009862487025356197', '2026-12-31 19:36:30.681073'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-31 19:36:29.405087'),
('moves', 'moved', '1', '2026-12-31 19:36:31.216647'),
('versions', 0x016669727374, '0', '2026-12-31 19:36:29.553519'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2026-12-31 19:36:29.557171'),
('versions', 'from zero', '0', '2026-12-31 19:36:31.119466');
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
('1', 'versions', 'from zero', '2', 0xA0691891A6CD064B3E09C6E8B85B87AAFE4726FD4694C09ADDE88A643EB7D134, 'from zero/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0108FF8002040D73656B616C695F6E756D626572013210616D71702D726F7574696E672D6B65790876657273696F6E73086576656E745F69640B66726F6D207A65726F2F320C73656B616C695F67726F75700966726F6D207A65726F01207B226E616D65223A2266726F6D207A65726F222C2276657273696F6E223A327D0301010876657273696F6E73020876657273696F6E7301000101057461626C65030002030D73656B616C695F6E756D6265720206737472696E670C03000132020000086576656E745F69640206737472696E670C0D000B66726F6D207A65726F2F320200000C73656B616C695F67726F75700206737472696E670C0B000966726F6D207A65726F0200000000, '2026-12-31 19:36:30.657442');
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
('11', '01a2cd9a-9d2a-7835-a50d-881292f59b71', 'moves', 'f9a470ec-8a81-4770-9636-79ad90792fd3', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-9d2a-7835-a50d-881292f59b71&sekali_counter=stock+%E2%98%95%407861c8de-0551-11&sekali_first_time=2026-12-31T19%3A36%3A31.786Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3', '{"name":"moved","version":3}', '2026-12-31 19:36:31.789675', NULL),
('12', 'unsent', 'sales', 'a1e7ef31-c130-4703-a7be-d03c59c46ff1', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A31.797Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"unsent"}', '2026-12-31 19:36:31.798384', NULL);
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
('1', '2020-02-03 04:05:06.000000', 'due', 'due', 'sales', '41be9a1d-e4bd-4415-926d-50eb65daa84c', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A31.810Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"due"}', '2026-12-31 19:36:31.810651', NULL);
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
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`) VALUES
('0', '7861c8de-0551-11f2-a698-02fc00000001', '', '2026-12-31 19:36:27.206737');
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('find-by', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:31.096331', '2026-12-31 19:36:31.096331'),
('may-repeat', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:31.036612', '2026-12-31 19:36:31.036612'),
('moves', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:30.967534', '2026-12-31 19:36:30.967534'),
('one-request', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:31.019430', '2026-12-31 19:36:31.019430'),
('only-transport', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:31.063909', '2026-12-31 19:36:31.063909'),
('parcels', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:30.967534', '2026-12-31 19:36:30.967534'),
('sales', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:30.967534', '2026-12-31 19:36:30.967534'),
('shop.http', 'vm/2788', '', '2026-12-31 19:36:30.982426', '2026-12-31 19:36:30.982426'),
('versions', 'vm/2788+KeepSent', 'ended', '2026-12-31 19:36:30.967534', '2026-12-31 19:36:30.967534');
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
('find-by', 'find-by', '', '0', '2026-12-31 20:36:30.761289', '2026-12-31 19:36:30.922086'),
('may-repeat', 'may-repeat', '', '0', '2026-12-31 20:36:30.751238', '2026-12-31 19:36:30.922086'),
('one-request', 'one-request', '', '0', '2026-12-31 20:36:30.732791', '2026-12-31 19:36:30.922086'),
('only-transport', 'only-transport', '', '0', '2026-12-31 20:36:30.732881', '2026-12-31 19:36:30.922086'),
('parcels', '01a2cd9a-988f-71a5-9639-9470778c3d61', 'parcel', '0', NULL, '2026-12-31 19:36:30.922086'),
('sales', 'dead', '', '0', '2026-12-31 19:36:30.738331', '2026-12-31 19:36:30.922086'),
('sales', 'retried', '', '0', '2026-12-31 20:36:30.721807', '2026-12-31 19:36:30.922086'),
('sales', 'skipped', '', '1', NULL, '2026-12-31 19:36:30.922086');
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
('north%2F100%25/bytes', 'shop.http', 0x01B9361466CBA3BE1B4706DEA2E591686C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0xFF00275C, '2026-12-31 19:36:30.380278'),
('north%2F100%25/declined', 'shop.http', 0x015488D0A428AADA4A80A0DEFEE3283C08, '402', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'no money', '2026-12-31 19:36:30.396902'),
('north%2F100%25/form', 'shop.http', 0x01447E8041FCA042EAA184BD84DA139878, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'price=1.50&item=kopi', '2026-12-31 19:36:30.339341'),
('north%2F100%25/json', 'shop.http', 0x01AE3B38117A1A432F42425959380A1AAE, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x7B226974656D223A226B6F706920E29895222C227072696365223A312E35307D, '2026-12-31 19:36:30.318008'),
('north%2F100%25/multipart', 'shop.http', 0x01271EA0069C52FB8B2240A667B1680A9C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x2D2D620D0A436F6E74656E742D446973706F736974696F6E3A20666F726D2D646174613B206E616D653D660D0A0D0A6B6F70690D0A2D2D622D2D, '2026-12-31 19:36:30.367565');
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
) ENGINE=InnoDB AUTO_INCREMENT=13 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', '5ee9f050-a60a-4a71-b22f-e1b38de587fd', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.567Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-31 19:36:30.599629', '2126-12-07 19:36:30.599629'),
('2', 'processed', 'sales', '6767f721-b147-4f08-ad52-34fa69fe5b56', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.571Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-31 19:36:30.599629', '2126-12-07 19:36:30.599629'),
('4', 'retried', 'sales', '67582df7-bc2e-4779-9394-6fd7c8778c63', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.581Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('5', 'dead', 'sales', '21f6fe5d-aa89-48e7-aa99-5f3fbc13e7ec', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.583Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"dead"}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('6', 'skipped', 'sales', '94124ac5-e26b-405a-b019-6ae4801c8afc', 'amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.598Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"skipped"}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('7', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', '3b91ecc2-af0d-441e-b7b4-4db105b3432b', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2026-12-31T19%3A36%3A30.567Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('8', '01a2cd9a-988f-71a5-9639-9470778c3d61', 'parcels', '6ea06dd9-e9aa-4300-8087-c5e33ae5ae07', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A30.607Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&', '{"name":"parcel"}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('9', '01a2cd9a-9890-770c-941a-449d357fc470', 'moves', '3a49d30b-33b5-4b59-be00-722783ec4943', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-9890-770c-941a-449d357fc470&sekali_counter=stock+%E2%98%95%407861c8de-0551-11&sekali_first_time=2026-12-31T19%3A36%3A30.608Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1', '{"name":"moved","version":1}', 'shop', '2026-12-31 19:36:30.681718', '2126-12-07 19:36:30.681718'),
('11', '01a2cd9a-9c9e-7e93-831a-fd8adbe8a9c4', 'moves', '56d3fe12-fa85-4715-93ba-15b5ec0bbb43', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-9c9e-7e93-831a-fd8adbe8a9c4&sekali_counter=stock+%E2%98%95%407861c8de-0551-11&sekali_first_time=2026-12-31T19%3A36%3A31.646Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2', '{"name":"moved","version":2}', 'shop', '2026-12-31 19:36:31.694589', '2126-12-07 19:36:31.694589'),
('12', 'lost', 'sales', '6a652bfa-90f5-425e-804b-7c3c582b0519', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A31.686Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"lost"}', 'shop', '2026-12-31 19:36:31.715803', '2126-12-07 19:36:31.715803');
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
('find-by', '', 'shop', '', '2026-12-31 19:36:29.996741', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2026-12-31 19:36:29.996741', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2026-12-31 19:36:29.708790', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2026-12-31 19:36:29.708790', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2026-12-31 19:36:29.285977', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2026-12-31 19:36:29.285977', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2026-12-31 19:36:29.600605', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2026-12-31 19:36:29.600605', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2026-12-31 19:36:29.837601', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2026-12-31 19:36:29.837601', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2026-12-31 19:36:29.159582', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2026-12-31 19:36:29.159582', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2026-12-31 19:36:29.025058', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2026-12-31 19:36:29.025058', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2026-12-31 19:36:29.461427', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2026-12-31 19:36:29.461427', '2000-01-01 00:00:00.000000');
