<configuration>
  <!-- A test that passes is silent. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- The simulations close thousands of connections, and break their nodes as often. -->
  <root level="ERROR"><appender-ref ref="console"/></root>
</configuration>
