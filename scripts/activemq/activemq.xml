<!-- The broker for tests, local or in a container. Address, ports, limits and password come from the environment. -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
    http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">

  <bean class="org.springframework.beans.factory.config.PropertyPlaceholderConfigurer"/>
  <bean id="forbidden" class="Forbidden">
    <constructor-arg>
      <authorizationMap xmlns="http://activemq.apache.org/schema/core">
        <authorizationEntries>
          <authorizationEntry queue=">" read="users" write="users" admin="users"/>
          <authorizationEntry topic=">" read="users" write="users" admin="users"/>
          <!-- The user shop has exactly the rights in docs/guides/jms.md. -->
          <authorizationEntry queue="reads.>" read="shop" write="shop" admin="shop"/>
          <authorizationEntry queue="Consumer.shop.VirtualTopic.>" read="shop" write="shop" admin="shop"/>
          <authorizationEntry queue="writes.*" write="shop" admin="shop"/>
          <authorizationEntry topic="VirtualTopic.writes.*" write="shop" admin="shop"/>
          <authorizationEntry queue="ActiveMQ.DLQ" read="shop" admin="shop"/>
          <authorizationEntry queue="ActiveMQ.Statistics.>" write="shop"/>
          <authorizationEntry topic="ActiveMQ.Statistics.>" write="shop"/>
          <authorizationEntry topic="ActiveMQ.Advisory.>" admin="shop"/>
        </authorizationEntries>
      </authorizationMap>
    </constructor-arg>
  </bean>

  <broker xmlns="http://activemq.apache.org/schema/core" brokerName="sekali" dataDirectory="data" useJmx="false"
    schedulerSupport="false">

    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <!-- All other queues share ActiveMQ.DLQ. -->
          <policyEntry queue="individual.>">
            <deadLetterStrategy>
              <individualDeadLetterStrategy queuePrefix="DLQ." useQueueForQueueMessages="true"/>
            </deadLetterStrategy>
          </policyEntry>
          <!-- Without the audit, each queue of a virtual topic keeps its copy of a message that has expired. -->
          <policyEntry queue="Consumer.*.VirtualTopic.individual.>">
            <deadLetterStrategy><individualDeadLetterStrategy queuePrefix="DLQ." enableAudit="false"/></deadLetterStrategy>
          </policyEntry>
          <policyEntry queue="small.>" memoryLimit="300kb" producerFlowControl="true"/>
          <!-- Full after one message: the next send fails with ResourceAllocationException. -->
          <policyEntry queue="full.>" memoryLimit="1kb" producerFlowControl="true">
            <pendingQueuePolicy><vmQueueCursor/></pendingQueuePolicy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>

    <persistenceAdapter>
      <kahaDB directory="data/kahadb" journalMaxFileLength="8mb"/>
    </persistenceAdapter>

    <plugins>
      <statisticsBrokerPlugin/>
      <authorizationPlugin map="#forbidden"/>
      <simpleAuthenticationPlugin>
        <users>
          <authenticationUser username="sekali" password="${PASSWORD}" groups="users"/>
          <authenticationUser username="shop" password="${PASSWORD}" groups="shop"/>
        </users>
      </simpleAuthenticationPlugin>
    </plugins>

    <sslContext>
      <sslContext keyStore="file:keystore.p12" keyStoreType="PKCS12" keyStorePassword="${PASSWORD}"/>
    </sslContext>

    <systemUsage>
      <systemUsage sendFailIfNoSpace="true">
        <memoryUsage><memoryUsage percentOfJvmHeap="60"/></memoryUsage>
        <storeUsage><storeUsage limit="4gb"/></storeUsage>
        <tempUsage><tempUsage limit="1gb"/></tempUsage>
      </systemUsage>
    </systemUsage>

    <!-- They open in this order, so the broker is ready when the last one answers. -->
    <transportConnectors>
      <transportConnector name="openwire" uri="tcp://${ADDRESS}:${OPENWIRE_PORT}${LIMITS:}"/>
      <transportConnector name="tls" uri="stomp+ssl://${ADDRESS}:${TLS_PORT}${LIMITS:}"/>
      <transportConnector name="stomp" uri="stomp://${ADDRESS}:${STOMP_PORT}${LIMITS:}"/>
    </transportConnectors>
  </broker>
</beans>
