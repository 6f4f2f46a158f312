<!-- The broker for tests, local or in a container. Address, ports and password come from the environment. -->
<configuration xmlns="urn:activemq"><core xmlns="urn:activemq:core">
  <name>sekali</name>
  <journal-type>NIO</journal-type>
  <!-- "artemis create" measures the disk for this value. The default suits a spinning disk. -->
  <journal-buffer-timeout>100000</journal-buffer-timeout>
  <journal-pool-files>10</journal-pool-files>
  <max-redelivery-records>1</max-redelivery-records>
  <jmx-management-enabled>false</jmx-management-enabled>
  <max-disk-usage>-1</max-disk-usage>
  <message-expiry-scan-period>1000</message-expiry-scan-period>

  <!-- Both speak Core, AMQP 1.0 and STOMP. -->
  <acceptors>
    <acceptor name="plain">tcp://${ADDRESS}:${PORT}</acceptor>
    <acceptor name="tls">
      tcp://${ADDRESS}:${TLS_PORT}?sslEnabled=true;keyStorePath=keystore.p12;keyStorePassword=${PASSWORD}
    </acceptor>
  </acceptors>

  <security-settings>
    <security-setting match="#">
      <permission type="send" roles="sekali"/>
      <permission type="consume" roles="sekali"/>
      <permission type="browse" roles="sekali"/>
      <permission type="manage" roles="sekali"/>
      <permission type="createAddress" roles="sekali"/>
      <permission type="deleteAddress" roles="sekali"/>
      <permission type="createDurableQueue" roles="sekali"/>
      <permission type="deleteDurableQueue" roles="sekali"/>
      <permission type="createNonDurableQueue" roles="sekali"/>
      <permission type="deleteNonDurableQueue" roles="sekali"/>
    </security-setting>
  </security-settings>

  <!-- "#" is as "artemis create" writes it. testkit.ArtemisURL explains the prefixes. -->
  <address-settings>
    <address-setting match="#">
      <dead-letter-address>DLQ</dead-letter-address><expiry-address>ExpiryQueue</expiry-address>
      <auto-delete-queues>false</auto-delete-queues><auto-delete-addresses>false</auto-delete-addresses>
    </address-setting>
    <address-setting match="fixed.#">
      <auto-create-queues>false</auto-create-queues><auto-create-addresses>false</auto-create-addresses>
    </address-setting>
    <address-setting match="fleeting.#">
      <auto-delete-queues>true</auto-delete-queues><auto-delete-addresses>true</auto-delete-addresses>
    </address-setting>
    <address-setting match="nodlq.#"><dead-letter-address>nowhere</dead-letter-address></address-setting>
    <address-setting match="owndlq.#">
      <dead-letter-address>DLA</dead-letter-address><auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
    </address-setting>
    <address-setting match="four.#"><max-delivery-attempts>4</max-delivery-attempts></address-setting>
    <address-setting match="exclusive.#"><default-exclusive-queue>true</default-exclusive-queue></address-setting>
    <address-setting match="fail.#">
      <max-size-bytes>20000</max-size-bytes><address-full-policy>FAIL</address-full-policy>
    </address-setting>
    <address-setting match="block.#">
      <max-size-bytes>20000</max-size-bytes><address-full-policy>BLOCK</address-full-policy>
    </address-setting>
    <address-setting match="drop.#">
      <max-size-bytes>20000</max-size-bytes><address-full-policy>DROP</address-full-policy>
    </address-setting>
  </address-settings>

  <addresses>
    <address name="DLQ"><anycast><queue name="DLQ"/></anycast></address>
    <address name="ExpiryQueue"><anycast><queue name="ExpiryQueue"/></anycast></address>
  </addresses>
</core></configuration>
