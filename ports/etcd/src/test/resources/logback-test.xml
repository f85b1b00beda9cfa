<configuration>
  <!-- A test that passes is silent. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <logger name="io.murmuration.bucket4j.examples" level="INFO"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
