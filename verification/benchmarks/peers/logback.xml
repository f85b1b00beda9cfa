<?xml version="1.0" encoding="UTF-8"?>
<!-- Of every peer's own JVMs: what goes wrong, and nothing for each operation. -->
<configuration>
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Warns of each message to a node that was killed. -->
  <logger name="io.scalecube.cluster.transport" level="ERROR"/>
  <root level="WARN"><appender-ref ref="ERR"/></root>
</configuration>
