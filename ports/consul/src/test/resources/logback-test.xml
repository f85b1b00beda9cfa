<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <logger name="akka.stream" level="ERROR"/>
  <logger name="akka.remote" level="ERROR"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
